// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/custom_model/own_batches.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/processors.h"
#include "trainer/distributed/client/given_up.h"

namespace frag::trainer {
namespace {

class TaskBatches : public OwnBatches {
 public:
  TaskBatches(const TaskInput& input, const AfterStep& after_step)
      : input_(input),
        after_step_(after_step),
        normaliser_(input.card),
        length_(length_of_task(input.plan.training, input.sample.list.size())) {}

  std::int64_t size() const override { return length_.steps; }

  void begin() override {
    loader_.reset();
    TrainSettings settings = settings_of_task(input_.plan, input_.sample.list.size());
    if (passes_++ > 0) {
      settings.seed =
          sha256_word("pass|" + std::to_string(settings.seed) + "|" + std::to_string(passes_));
      settings.batches = BatchOrder::shuffled;
    }
    LoaderPlan plan =
        plan_of_task(input_.sample, settings, shape_of(input_.card), earlier_tasks(input_.plan));
    plan.threads = usable_processors();
    loader_.emplace(*input_.sample.access, normaliser_, plan);
    next_epoch_ = 0;
    in_epoch_ = false;
  }

 private:
  const Batch* read() override {
    if (after_step_) after_step_({.steps = steps(), .all = length_.steps});
    while (loader_ && (in_epoch_ || next_epoch_ < length_.epochs)) {
      if (!in_epoch_) loader_->begin(next_epoch_++, 0);
      const Batch* batch = loader_->next();
      in_epoch_ = batch != nullptr;
      if (in_epoch_) return batch;
    }
    return nullptr;
  }

  const TaskInput& input_;
  const AfterStep& after_step_;
  const Normaliser normaliser_;
  const TaskLength length_;
  std::optional<FragmentLoader> loader_;
  std::int64_t passes_ = 0, next_epoch_ = 0;
  bool in_epoch_ = false;
};

class SetBatches : public OwnBatches {
 public:
  SetBatches(const FragmentSet& set, const ModelCard& card) : set_(set), normaliser_(card) {}

  std::int64_t size() const override {
    return static_cast<std::int64_t>((set_.size() + kBatch - 1) / kBatch);
  }
  void begin() override { first_ = 0; }

 private:
  static constexpr std::size_t kBatch = 32;

  const Batch* read() override {
    std::vector<std::uint32_t> rows(std::min(kBatch, set_.size() - first_));
    if (rows.empty()) return nullptr;
    std::iota(rows.begin(), rows.end(), static_cast<std::uint32_t>(first_));
    first_ += rows.size();
    batch_.clear();
    batch_.pixels.resize(rows.size() * set_.values());
    normaliser_.fill(set_, rows, 0, batch_.pixels.data());
    for (const std::uint32_t row : rows) batch_.labels.push_back(set_.labels()[row]);
    return &batch_;
  }

  const FragmentSet& set_;
  const Normaliser normaliser_;
  std::size_t first_ = 0;
  Batch batch_;
};

}  // namespace

const Batch* OwnBatches::next() {
  try {
    rethrow_failure();
    const Batch* batch = read();
    if (batch == nullptr) return nullptr;
    ++steps_;
    images_ += std::ssize(batch->labels);
    ids_.insert(batch->ids.begin(), batch->ids.end());
    return batch;
  } catch (const GivenUp& lease) {
    failure_ = std::current_exception();
    given_up_ = true;
    throw Error(Errc::interrupted, "the task is no longer wanted: " + lease.why);
  } catch (const Error&) {
    failure_ = std::current_exception();
    throw;
  }
}

void OwnBatches::rethrow_failure() const {
  if (failure_) std::rethrow_exception(failure_);
}

void OwnBatches::rethrow_given_up() const {
  if (given_up_) rethrow_failure();
}

std::unique_ptr<OwnBatches> batches_of_task(const TaskInput& input, const AfterStep& after_step) {
  return std::make_unique<TaskBatches>(input, after_step);
}

std::unique_ptr<OwnBatches> batches_of_set(const FragmentSet& set, const ModelCard& card) {
  return std::make_unique<SetBatches>(set, card);
}

}  // namespace frag::trainer
