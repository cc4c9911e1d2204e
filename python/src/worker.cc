// SPDX-License-Identifier: Apache-2.0
//
// libfrag.Worker: the worker of `fragtrain worker`, with a Python function as its learner.
#include "trainer/distributed/worker/worker.h"

#include <pybind11/stl.h>

#include <mutex>
#include <utility>

#include "python/src/calls.h"
#include "python/src/tensors.h"
#include "trainer/distributed/custom_model/own_learner.h"

namespace frag::python {
namespace {

// The batches of a task. Python may keep them after the task, or read them on any thread.
class LentBatches {
 public:
  explicit LentBatches(const trainer::OwnTask& task)
      : batches_(&task.batches), shape_(trainer::shape_of(task.card)) {}

  void begin() {
    interruptible([this] {
      const std::lock_guard lock(mutex_);
      lent().begin();
    });
  }

  // (pixels [n, edge, edge, channels], labels), or None after the last.
  py::object next() {
    const trainer::Batch batch = interruptible([this] {
      const std::lock_guard lock(mutex_);
      const trainer::Batch* read = lent().next();
      return read == nullptr ? trainer::Batch() : *read;
    });
    const py::ssize_t size = std::ssize(batch.labels);
    if (size == 0) return py::none();
    return py::make_tuple(array_of(batch.pixels, {size, shape_.edge, shape_.edge, shape_.channels}),
                          array_of(batch.labels, {size}));
  }

  // Needs no GIL.
  void take_back() {
    const std::lock_guard lock(mutex_);
    batches_ = nullptr;
  }

 private:
  trainer::OwnBatches& lent() {
    if (batches_ != nullptr) return *batches_;
    throw Error(Errc::usage, "this loader's task has ended; use the one that the function gets");
  }

  std::mutex mutex_;  // guards batches_
  trainer::OwnBatches* batches_;
  const InputShape shape_;
};

trainer::OwnAnswer call_for(const trainer::OwnTask& task, Calls& calls, const py::function& code) {
  const auto batches = std::make_shared<LentBatches>(task);
  trainer::OwnAnswer answer;
  try {
    calls.make([&] {
      const py::tuple result = code(tensors_of(task.weights), batches, task.batches.size(),
                                    task.card.classes, task.round, task.part);
      answer = {weights_of(result[0]), result[1].cast<double>(), result[2].cast<double>()};
    });
  } catch (...) {
    batches->take_back();
    throw;
  }
  batches->take_back();
  return answer;
}

void work(trainer::WorkerOptions options, const py::list& model, const py::function& code,
          const py::function& say, bool evaluates) {
  Calls calls;
  options.say = [&](const std::string& line) { calls.make([&] { say(py::bytes(line)); }); };
  trainer::OwnLearner learner(weights_of(model).layout, [&](const trainer::OwnTask& task) {
    return call_for(task, calls, code);
  });
  const auto run = evaluates ? trainer::run_evaluator : trainer::run_worker;
  calls.serve([&] { run(options, learner); });
}

}  // namespace

void add_worker(py::module_& module) {
  using Options = trainer::WorkerOptions;
  py::class_<Options>(module, "WorkerOptions")
      .def(py::init([](std::string aggregator, std::vector<std::string> mirrors, std::string data,
                       const std::string& keep, std::string name, std::string token) {
        return trainer::with_defaults({std::move(aggregator), std::move(mirrors), std::move(data),
                                       keep, std::move(name), std::move(token)});
      }));
  py::class_<LentBatches, std::shared_ptr<LentBatches>>(module, "Batches")
      .def("begin", &LentBatches::begin)
      .def("next", &LentBatches::next);
  module.def("work", work);
  module.def("request_stop", request_stop);
}

}  // namespace frag::python
