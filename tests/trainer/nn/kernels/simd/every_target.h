// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <hwy/targets.h>

#include <catch2/catch.hpp>
#include <cmath>
#include <thread>
#include <vector>

#include "libfrag/base/random.h"
#include "trainer/nn/kernels/simd/threads.h"

namespace frag::test {

// Runs `check` with each instruction set of this machine.
template <class Check>
void with_every_target(const Check& check) {
  for (const std::int64_t target : hwy::SupportedAndGeneratedTargets()) {
    INFO(hwy::TargetName(target));
    hwy::SetSupportedTargetsForTest(target);
    hwy::GetChosenTarget().Update(hwy::SupportedTargets());
    check();
  }
  hwy::SetSupportedTargetsForTest(0);
  hwy::GetChosenTarget().Update(hwy::SupportedTargets());
}

inline vectors::Threads two_threads() {
  return {2, [](std::int64_t size, const vectors::Threads::Work& work) {
            std::thread other(work, size / 2, size);
            work(0, size / 2);
            other.join();
          }};
}

// From -1 to 1.
inline std::vector<float> random_floats(std::int64_t count, std::uint64_t seed) {
  SplitMix64 random(seed);
  std::vector<float> numbers(count);
  for (float& number : numbers) number = static_cast<float>(2 * random.uniform() - 1);
  return numbers;
}

// The length of the difference, as a share of that of `wanted`.
inline double relative_error(const std::vector<float>& found, const std::vector<double>& wanted) {
  REQUIRE(found.size() == wanted.size());
  double errors = 0, squares = 0;
  for (std::size_t i = 0; i < found.size(); ++i) {
    errors += (found[i] - wanted[i]) * (found[i] - wanted[i]);
    squares += wanted[i] * wanted[i];
  }
  return std::sqrt(errors / squares);
}

}  // namespace frag::test
