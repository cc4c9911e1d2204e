// SPDX-License-Identifier: Apache-2.0
//
// Runs several fetches at the same time.
#pragma once

#include <cstddef>
#include <functional>

namespace frag {

// Calls `work` once for each of 0, 1, ..., count - 1, on at most `at_once` threads, and returns
// when all calls have ended. After an exception no further calls are started, and it is rethrown.
void for_each_at_once(std::size_t at_once, std::size_t count,
                      const std::function<void(std::size_t)>& work);

}  // namespace frag
