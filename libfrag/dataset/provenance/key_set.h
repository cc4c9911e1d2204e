// SPDX-License-Identifier: Apache-2.0
//
// A set of random 64-bit keys in about 26 bits each (a Golomb-coded set; Putze et al., 2007). It
// never misses a key that it holds. A value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag {

// The result of a look-up. The order lets std::max() combine the results of several look-ups.
enum class Answer { no, cannot_tell, yes };

class KeySet {
 public:
  static constexpr std::size_t kMostBytes = std::size_t{6} << 20;

  KeySet() = default;
  // Keeps fewer bits of each key if its JSON would otherwise exceed `most_bytes`.
  explicit KeySet(std::vector<std::uint64_t> keys, std::size_t most_bytes = kMostBytes);

  bool empty() const { return values_.empty(); }
  // The approximate length of json(), in bytes.
  std::size_t bytes() const;

  // Looks up `key`. `no` is certain. `yes` is a false positive for one in 16 million absent keys,
  // at worst one in a million; a set that had to keep fewer bits answers `cannot_tell` instead.
  Answer contains(std::uint64_t key) const;

  // Returns {"count": N, "bits": K, "code": "..."}. A key is stored as floor(key N 2^K / 2^64). The
  // code holds the gaps between the ascending values: gap / 2^K one-bits, a zero-bit, and the low K
  // bits of the gap, highest first, in the letters of Base64.
  Json json() const;
  // Parses the output of json(). The message of Errc::bad_input begins with `what`.
  static KeySet from_json(const Json& json, const std::string& what);

  bool operator==(const KeySet&) const = default;

 private:
  int bits_ = 0;
  std::vector<std::uint64_t> values_;  // ascending
};

}  // namespace frag
