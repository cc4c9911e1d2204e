// SPDX-License-Identifier: Apache-2.0
//
// Indexes source files by shard and offset, to find those that one range request can fetch
// together. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "libfrag/dataset/source_table.h"

namespace frag {

class Neighbours {
 public:
  struct Reach {
    std::uint64_t gap = 0;    // most bytes between two files
    std::uint64_t bytes = 0;  // most bytes from the start of the first to the end of the last
  };

  // Adds a file, unless it is empty. `source` is the number that the take functions return for it.
  void add(const SourceFile& file, std::uint32_t source);

  // Removes the file with the lowest shard and offset, and returns its source; nullopt if none.
  std::optional<std::uint32_t> take_first();

  // Removes `file`, if present, and its neighbours in the same shard within `reach`. Returns the
  // sources of the neighbours only. None of these files overlap.
  std::vector<std::uint32_t> take_around(const SourceFile& file, const Reach& reach);

 private:
  struct Entry {
    std::uint64_t bytes = 0;
    std::uint32_t source = 0;
  };
  std::map<std::pair<std::uint32_t, std::uint64_t>, Entry> files_;  // by shard and offset
};

}  // namespace frag
