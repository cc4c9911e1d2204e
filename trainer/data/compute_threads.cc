// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/compute_threads.h"

#include <oneapi/tbb/parallel_for.h>

#include <algorithm>
#include <atomic>
#include <utility>

#include "libfrag/base/processors.h"

namespace frag::trainer {
namespace {

int threads_without_networks() {
  static const int kThreads = usable_processors();
  return kThreads;
}

constinit ComputeBackend g_backend{threads_without_networks, [] { return std::string("cpu"); },
                                   [](const std::function<void()>& work) {
                                     oneapi::tbb::parallel_for(0, compute_threads(),
                                                               [&work](int /*thread*/) { work(); });
                                   }};

}  // namespace

void set_compute_backend(const ComputeBackend& backend) {
  g_backend = backend;
}

int compute_threads() {
  return g_backend.threads();
}

std::string compute_device() {
  return g_backend.device();
}

void side_by_side(std::size_t count, const std::function<void(std::size_t)>& work) {
  std::atomic<std::size_t> next = 0;
  const auto take_calls = [&] {
    try {
      for (std::size_t i = next++; i < count; i = next++) work(i);
    } catch (...) {
      next = count;
      throw;
    }
  };
  const bool is_enough =
      std::cmp_greater_equal(count, std::min<std::int64_t>(compute_threads(), kEnoughSideBySide));
  is_enough ? g_backend.on_each_thread(take_calls) : take_calls();
}

bool fills_threads(std::size_t images, std::int64_t pixels) {
  constexpr std::int64_t kImagesOfThread = 16, kPixelsOfThread = std::int64_t{1} << 25;
  const std::int64_t threads = compute_threads();
  return threads == 1 || std::cmp_greater_equal(images, kImagesOfThread * threads) ||
         pixels >= kPixelsOfThread * std::min(threads, kEnoughSideBySide);
}

}  // namespace frag::trainer
