// SPDX-License-Identifier: Apache-2.0
//
// How the loops of this folder use several threads. They start none of their own.
#pragma once

#include <cstdint>
#include <functional>

namespace frag::vectors {

struct Threads {
  using Work = std::function<void(std::int64_t begin, std::int64_t end)>;

  std::int64_t count = 1;
  // A parallel for: divides [0, size) into ranges, and returns when `work` has run for each.
  std::function<void(std::int64_t size, const Work& work)> share =
      [](std::int64_t size, const Work& work) { work(0, size); };
};

}  // namespace frag::vectors
