// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/ordered_work.h"

#include <atomic>
#include <catch2/catch.hpp>
#include <stdexcept>
#include <vector>

namespace frag::rounds {

TEST_CASE("items are consumed in order, as they were produced") {
  const std::size_t threads = GENERATE(1u, 2u, 5u);
  std::vector<std::size_t> slots(3);
  std::vector<std::size_t> taken;
  run_in_order(
      {.items = 200,
       .threads = threads,
       .slots = slots.size(),
       .make = [&](std::size_t, std::size_t item, std::size_t slot) { slots[slot] = item * item; },
       .take = [&](std::size_t, std::size_t slot) { taken.push_back(slots[slot]); }});
  std::vector<std::size_t> expected;
  for (std::size_t item = 0; item < 200; ++item) expected.push_back(item * item);
  CHECK(taken == expected);
}

TEST_CASE("a run without items returns at once") {
  run_in_order({.items = 0, .threads = 2, .slots = 2, .make = {}, .take = {}});
}

TEST_CASE("an exception on any thread stops the work and is rethrown") {
  const bool making = GENERATE(true, false);
  std::atomic<std::size_t> made = 0;
  const auto fail_at = [](std::size_t item, bool here) {
    if (here && item == 7) throw std::runtime_error("item 7");
  };
  CHECK_THROWS_WITH(
      run_in_order({.items = 1000,
                    .threads = 3,
                    .slots = 4,
                    .make =
                        [&](std::size_t, std::size_t item, std::size_t) {
                          ++made;
                          fail_at(item, making);
                        },
                    .take = [&](std::size_t item, std::size_t) { fail_at(item, !making); }}),
      "item 7");
  CHECK(made < 1000);
}

}  // namespace frag::rounds
