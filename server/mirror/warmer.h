// SPDX-License-Identifier: Apache-2.0
//
// After startup, fills the cache in the background and checks the digests of the decoded sources.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "server/mirror/mirror.h"

namespace frag {

class Warmer {
 public:
  // Starts one thread per render that the mirror allows, at most `most_threads`; they share the
  // render slots with requests. `mirror` must outlive this object.
  explicit Warmer(const Mirror& mirror, int most_threads = 4);
  // Stops; waits until current sources are decoded.
  ~Warmer();
  Warmer(const Warmer&) = delete;
  Warmer& operator=(const Warmer&) = delete;

  std::uint64_t warmed() const { return warmed_.load(); }
  std::uint64_t of() const { return todo_.size(); }
  bool done() const { return warmed() == of(); }

 private:
  void work();

  const Mirror& mirror_;
  std::vector<std::pair<std::weak_ptr<const ServedDataset>, std::uint32_t>> todo_;
  std::atomic<std::uint64_t> next_{0}, warmed_{0};
  std::atomic<bool> stop_{false};
  std::vector<std::thread> threads_;
};

}  // namespace frag
