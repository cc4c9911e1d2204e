// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/threads.h"

#include <oneapi/tbb/global_control.h>
#include <oneapi/tbb/info.h>

#include <atomic>

#include "libfrag/base/processors.h"

namespace frag {

using oneapi::tbb::global_control;

// oneTBB obeys the lowest of all limits, so a default must not join one that was asked for.
struct ThreadLimit::Impl {
  explicit Impl(int threads)
      : control(global_control::max_allowed_parallelism,
                static_cast<std::size_t>(threads > 0 ? threads : usable_processors())),
        asked_for(threads > 0) {
    if (asked_for) ++limits_asked_for;
  }
  ~Impl() {
    if (asked_for) --limits_asked_for;
  }

  static inline std::atomic<int> limits_asked_for = 0;
  global_control control;
  const bool asked_for;
};

// oneTBB's own default heeds the affinity, but no quota. OpenCV computes on oneTBB's threads.
ThreadLimit::ThreadLimit(int threads) {
  if (threads > 0 || (Impl::limits_asked_for == 0 &&
                      usable_processors() < oneapi::tbb::info::default_concurrency()))
    impl_ = std::make_unique<Impl>(threads);
}
ThreadLimit::~ThreadLimit() = default;

}  // namespace frag
