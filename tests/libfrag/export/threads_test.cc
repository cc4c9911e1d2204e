// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/threads.h"

#include <oneapi/tbb/global_control.h>
#include <catch2/catch.hpp>

#include "libfrag/base/processors.h"

using namespace frag;

TEST_CASE("threads follow the usable processors, unless a number was asked for") {
  using oneapi::tbb::global_control;
  const auto threads_within = [](int asked) {
    const ThreadLimit outer(asked);
    const ThreadLimit inner(0);
    return global_control::active_value(global_control::max_allowed_parallelism);
  };
  const std::size_t asked_for = threads_within(2);
  share_processors(usable_processors());
  CHECK(threads_within(0) == 1);
  CHECK(threads_within(2) == asked_for);
  share_processors(1);
}
