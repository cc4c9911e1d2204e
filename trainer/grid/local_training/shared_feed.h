// SPDX-License-Identifier: Apache-2.0
//
// The batches of a worker that several ranks share: rank 0 reads each and sends it to the others.
//
// Every rank makes the same calls. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "trainer/data/batch_feed.h"
#include "trainer/nn/data_parallel/group.h"

namespace frag::trainer {

class SharedFeed : public BatchFeed {
 public:
  // `whole` gives whole batches on rank 0 and is null on the others. Both must outlive it.
  SharedFeed(Group& group, BatchFeed* whole) : group_(group), whole_(whole) {}

  // If `whole` throws, rank 0 rethrows that, and the others throw Errc::interrupted.
  EpochOutline begin(std::int64_t epoch, std::int64_t step) override;
  const Batch* next() override;

 private:
  // What `make` returns on rank 0.
  std::string from_first(const std::function<std::string()>& make);

  Group& group_;
  BatchFeed* const whole_;
  Batch share_;
};

}  // namespace frag::trainer
