// SPDX-License-Identifier: Apache-2.0
//
// The batches that a user's own code takes in one task or evaluation.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <exception>
#include <memory>
#include <unordered_set>

#include "trainer/data/fragment_loader.h"
#include "trainer/distributed/worker/learner.h"

namespace frag::trainer {

class OwnBatches {
 public:
  virtual ~OwnBatches() = default;

  // Batches of one pass.
  virtual std::int64_t size() const = 0;
  // Begins a pass.
  virtual void begin() = 0;
  // Valid until the next call; nullptr after the last of a pass. Throws only Error.
  const Batch* next();

  // Of all passes so far.
  std::int64_t steps() const { return steps_; }
  std::int64_t images() const { return images_; }
  std::int64_t distinct_fragments() const { return std::ssize(ids_); }

  // The user's code may catch or wrap an error of next(). These throw its cause again: always, or
  // only if that was the end of the lease.
  void rethrow_failure() const;
  void rethrow_given_up() const;

 protected:
  virtual const Batch* read() = 0;

 private:
  std::int64_t steps_ = 0, images_ = 0;
  std::unordered_set<FragmentId> ids_;
  std::exception_ptr failure_;
  bool given_up_ = false;
};

// The first pass has the batches that `fragtrain worker` would train on, of all local epochs. Each
// further one has another order and augmentation. The arguments must outlive the result.
std::unique_ptr<OwnBatches> batches_of_task(const TaskInput& input, const AfterStep& after_step);

// Every fragment once, without augmentation. `set` must outlive the result.
std::unique_ptr<OwnBatches> batches_of_set(const FragmentSet& set, const ModelCard& card);

}  // namespace frag::trainer
