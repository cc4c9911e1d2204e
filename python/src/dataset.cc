// SPDX-License-Identifier: Apache-2.0
#include "frag/dataset.h"

#include <oneapi/tbb/global_control.h>
#include <pybind11/stl.h>

#include <new>
#include <string>
#include <utility>
#include <vector>

#include "frag/error.h"
#include "python/src/binding.h"

namespace frag::python {
namespace {

// Samples are JSON texts: see parse_sample().
py::object draw(const Dataset& dataset, const std::string& sample, std::uint64_t rank,
                std::uint64_t ranks) {
  std::vector<FragmentId> ids;
  {
    const py::gil_scoped_release release;
    ids = draw_share(dataset, parse_sample(sample), rank, ranks);
  }
  return array_of(ids);
}

py::tuple render(const Dataset& dataset, const py::object& ids, std::int64_t size,
                 std::int64_t channels, bool masks, bool objects) {
  const std::vector<FragmentId> wanted = numbers_of(ids);
  Batch batch;
  {
    const py::gil_scoped_release release;
    batch = render_batch(dataset, wanted,
                         {.edge = size, .channels = channels, .masks = masks, .objects = objects});
  }
  return arrays_of(std::move(batch));
}

// oneTBB ends its threads some time after their work, when they could still hold locks. While a
// handle exists they stay, and finalize() waits for their end.
class WorkerThreads {
 public:
  void keep() { handle_ = oneapi::tbb::task_scheduler_handle(oneapi::tbb::attach()); }
  void end() {
    const py::gil_scoped_release release;
    oneapi::tbb::finalize(handle_, std::nothrow);  // fails if the caller's own code uses oneTBB
  }

 private:
  oneapi::tbb::task_scheduler_handle handle_{oneapi::tbb::attach()};
};

// A BatchReader that can be closed, so that none of its threads runs while the process is copied.
class Reader {
 public:
  Reader(const Dataset& dataset, const std::string& sample, std::uint64_t first, std::uint64_t step,
         std::uint64_t batch, std::int64_t size, std::int64_t channels, bool masks, bool objects,
         int threads, std::uint64_t rank, std::uint64_t ranks)
      : reader_(
            std::in_place, dataset,
            BatchRequest{
                .spec = parse_sample(sample),
                .first = first,
                .step = step,
                .size = batch,
                .shape = {.edge = size, .channels = channels, .masks = masks, .objects = objects},
                .threads = threads,
                .rank = rank,
                .ranks = ranks}) {}
  ~Reader() { close(); }
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;

  py::object next() {
    while (!ready()) {
      if (PyErr_CheckSignals() != 0) throw py::error_already_set();
    }
    std::optional<Batch> batch = reader_->next();
    if (!batch) return py::none();
    return arrays_of(*std::move(batch));
  }

  void close() {
    const py::gil_scoped_release release;
    reader_.reset();
  }

 private:
  bool ready() {
    const py::gil_scoped_release release;
    return reader_->wait(std::chrono::milliseconds(100));
  }

  std::optional<BatchReader> reader_;
};

}  // namespace

void add_dataset(py::module_& module) {
  py::class_<Dataset>(module, "Dataset")
      .def(py::init([](const std::vector<std::string>& places, const std::string& dataset_id,
                       std::size_t cache_bytes) {
        return interruptible([&] { return open_dataset(places, dataset_id, cache_bytes); });
      }))
      .def_property_readonly("id", &Dataset::id)
      .def_property_readonly("classes", &Dataset::classes)
      .def_property_readonly("mask_classes", &Dataset::mask_classes)
      .def_property_readonly("splits", &Dataset::splits)
      .def("draw", &draw)
      .def("render", &render)
      .def("class_of", &Dataset::class_of)
      .def("source_of", &Dataset::source_of);
  py::class_<Reader>(module, "Reader")
      .def(py::init<const Dataset&, const std::string&, std::uint64_t, std::uint64_t, std::uint64_t,
                    std::int64_t, std::int64_t, bool, bool, int, std::uint64_t, std::uint64_t>(),
           py::call_guard<py::gil_scoped_release>())
      .def("next", &Reader::next)
      .def("close", &Reader::close);
  static WorkerThreads threads;
  module.def("end_threads", [] { threads.end(); });
  module.def("keep_threads", [] { threads.keep(); });
}

}  // namespace frag::python
