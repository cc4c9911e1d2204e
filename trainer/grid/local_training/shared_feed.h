// SPDX-License-Identifier: Apache-2.0
//
// Shares a worker's batches among its ranks: rank 0 reads each batch and broadcasts it, and each
// rank takes its rows. Every rank must make the same calls. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "trainer/data/batch_feed.h"
#include "trainer/nn/data_parallel/group.h"

namespace frag::trainer {

class SharedFeed : public BatchFeed {
 public:
  // `whole` gives whole batches on rank 0, and is null on other ranks. Both must outlive this feed.
  SharedFeed(Group& group, BatchFeed* whole) : group_(group), whole_(whole) {}

  // If rank 0's feed throws in begin() or next(), the other ranks throw Errc::interrupted.
  EpochOutline begin(std::int64_t epoch, std::int64_t step) override;
  const Batch* next() override;

 private:
  // Calls `make` on rank 0, and returns its result on every rank.
  std::string from_first(const std::function<std::string()>& make);

  Group& group_;
  BatchFeed* const whole_;
  Batch share_;
};

}  // namespace frag::trainer
