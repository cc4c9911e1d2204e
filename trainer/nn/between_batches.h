// SPDX-License-Identifier: Apache-2.0
//
// Lets a worker pause or end any inference of its process, however long that is.
#pragma once

#include <functional>

namespace frag::trainer {

// While this object lives, each network calls `check` before a batch of inference, on the thread
// that computes it. An exception from `check` ends that inference. Ranks that share their batches
// do not call it. Create and destroy this object while no network computes; only one at a time.
class BetweenBatches {
 public:
  explicit BetweenBatches(std::function<void()> check);
  ~BetweenBatches();
  BetweenBatches(const BetweenBatches&) = delete;
  BetweenBatches& operator=(const BetweenBatches&) = delete;
};

}  // namespace frag::trainer
