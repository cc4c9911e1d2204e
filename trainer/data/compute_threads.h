// SPDX-License-Identifier: Apache-2.0
//
// The threads and the device that compute in this process. They are those of oneTBB and the
// processor, except in a program with networks, where they are those of LibTorch.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

namespace frag::trainer {

int compute_threads();
// "cpu" or "cuda:0".
std::string compute_device();

// From this many calls on, side_by_side() shares them out even if there are more threads.
inline constexpr std::int64_t kEnoughSideBySide = 8;

// Calls work(i) for each i below `count`. With enough calls for the threads, each thread takes
// whole calls. Otherwise this thread makes them in turn, and each may use all threads. Returns when
// all have ended; after an exception, none begins.
void side_by_side(std::size_t count, const std::function<void(std::size_t)>& work);

// Whether this many images, with these pixels in all, are enough for one call of side_by_side().
// More would keep the threads a little busier, but need more memory.
bool fills_threads(std::size_t images, std::int64_t pixels);

// The library behind these functions.
struct ComputeBackend {
  int (*threads)();
  std::string (*device)();
  // Calls `work` on each thread, and waits for all. Where that is impossible, it calls it once.
  void (*on_each_thread)(const std::function<void()>& work);
};
// Call it before main(). trainer/nn does, since LibTorch and oneDNN would start threads of their
// own within those of oneTBB.
void set_compute_backend(const ComputeBackend& backend);

}  // namespace frag::trainer
