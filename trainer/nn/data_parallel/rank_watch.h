// SPDX-License-Identifier: Apache-2.0
//
// Notices when another rank has ended or stopped answering, and then ends this process: a rank that
// waits for others in the middle of a step cannot be woken.
#pragma once

#include <torch/csrc/distributed/c10d/TCPStore.hpp>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "trainer/data/settings/rank_place.h"

namespace frag::trainer {

class RankWatch {
 public:
  using Store = c10::intrusive_ptr<c10d::Store>;

  // `names` by rank. Uses `store` on its own thread.
  RankWatch(Store store, const RankPlace& place, std::vector<std::string> names,
            std::string advice);
  // Stops watching.
  ~RankWatch();
  RankWatch(const RankWatch&) = delete;
  RankWatch& operator=(const RankWatch&) = delete;

  // Call when communication has failed: waits until the lost rank is known and ends the process.
  // Returns if all ranks answer.
  void find_lost_rank();

 private:
  using Clock = std::chrono::steady_clock;

  void run();
  void look();
  [[noreturn]] void end_because_of(int rank) const;

  const Store store_;
  const RankPlace place_;
  const std::vector<std::string> names_;
  const std::string advice_;

  // Of each rank: its newest sign of life, and when it came.
  std::vector<std::int64_t> beats_;
  std::vector<Clock::time_point> heard_;
  std::atomic<bool> has_failed_{false};

  std::mutex mutex_;  // guards over_
  std::condition_variable wake_;
  bool over_ = false;
  std::thread thread_;
};

}  // namespace frag::trainer
