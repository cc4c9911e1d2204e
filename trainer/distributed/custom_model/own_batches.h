// SPDX-License-Identifier: Apache-2.0
//
// The batches that a user's own code reads in one task or evaluation. One thread at a time.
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

  // The number of batches in one pass over the data.
  virtual std::int64_t size() const = 0;
  // Starts a new pass over the data.
  virtual void begin() = 0;
  // The next batch, valid until the next call; nullptr at the end of a pass. Throws only Error.
  const Batch* next();

  // The numbers of batches, images and distinct fragments that next() has returned in all passes.
  std::int64_t steps() const { return steps_; }
  std::int64_t images() const { return images_; }
  std::int64_t distinct_fragments() const { return std::ssize(ids_); }

  // Rethrows the cause of a failed next(), if any, since the user's code may have caught its error.
  void rethrow_failure() const;
  // Rethrows GivenUp if next() has failed because the lease had ended.
  void rethrow_given_up() const;

 protected:
  virtual const Batch* read() = 0;

 private:
  std::int64_t steps_ = 0, images_ = 0;
  std::unordered_set<FragmentId> ids_;
  std::exception_ptr failure_;
  bool given_up_ = false;
};

// A task's training batches. The first pass has those of `fragtrain worker`, for all local epochs;
// each later pass has another order and augmentation. The arguments must outlive the result.
std::unique_ptr<OwnBatches> batches_of_task(const TaskInput& input, const AfterStep& after_step);

// Batches with each fragment of `set` once, without augmentation. `set` must outlive the result.
std::unique_ptr<OwnBatches> batches_of_set(const FragmentSet& set, const ModelCard& card);

}  // namespace frag::trainer
