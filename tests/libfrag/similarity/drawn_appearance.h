// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <initializer_list>

#include "libfrag/base/random.h"
#include "libfrag/similarity/appearance.h"

namespace frag::test {

// Random numbers that are equal for equal keys.
inline Appearance drawn_appearance(std::initializer_list<std::uint64_t> keys) {
  SplitMix64 random(0);
  for (const std::uint64_t key : keys) random = SplitMix64(random.next() + key);
  Appearance drawn{};
  for (float& number : drawn) number = static_cast<float>(random.uniform() - 0.5);
  return drawn;
}

}  // namespace frag::test
