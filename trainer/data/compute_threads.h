// SPDX-License-Identifier: Apache-2.0
//
// Runs parallel work on the compute threads of this process, and names its device. These are
// oneTBB's threads and the CPU, or LibTorch's threads and device in a program with networks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

namespace frag::trainer {

int compute_threads();
// The name of the device that computes, such as "cpu" or "cuda:0".
std::string compute_device();

// With this many calls, side_by_side() runs them in parallel even if some threads stay idle.
inline constexpr std::int64_t kEnoughSideBySide = 8;

// Calls work(i) for each i below `count`, and waits. With enough calls for the threads, they run in
// parallel. Otherwise they run in turn on this thread, and each may use all threads. After an
// exception, no further call begins.
void side_by_side(std::size_t count, const std::function<void(std::size_t)>& work);

// Whether a batch of `images` images, with `pixels` pixels in total, is large enough for one call
// of side_by_side(). More would keep the threads a little busier, but need more memory.
bool fills_threads(std::size_t images, std::int64_t pixels);

// The threading library behind compute_threads(), compute_device() and side_by_side().
struct ComputeBackend {
  int (*threads)();
  std::string (*device)();
  // Calls `work` once on each thread and waits for all. If that is impossible, calls `work` once.
  void (*on_each_thread)(const std::function<void()>& work);
};
// Replaces oneTBB as the source of compute threads; call it before main(). trainer/nn does so,
// since LibTorch and oneDNN would start threads of their own within oneTBB's.
void set_compute_backend(const ComputeBackend& backend);

}  // namespace frag::trainer
