// SPDX-License-Identifier: Apache-2.0
//
// Serves bytes in memory as a ByteSource.
#pragma once

#include <algorithm>
#include <cstring>
#include <string>

#include "libfrag/export/archive/tar.h"

namespace frag::test {

// Serves `bytes`, which must outlive it, in blocks of an odd size.
inline ByteSource source_of(const std::string& bytes) {
  return [&bytes, at = std::size_t{0}](char* buffer, std::size_t capacity) mutable {
    const std::size_t take = std::min({capacity, bytes.size() - at, std::size_t{777}});
    std::memcpy(buffer, bytes.data() + at, take);
    at += take;
    return take;
  };
}

}  // namespace frag::test
