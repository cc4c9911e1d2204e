// SPDX-License-Identifier: Apache-2.0
//
// The facts about a source that place_arrivals() needs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libfrag/ingest/read/examine.h"

namespace frag {

// A source of a dataset's next version. It has its original name even in an anonymous dataset.
struct NextSource {
  std::string name, class_name, pixels;
  std::string group;
  std::optional<std::string> split;     // nullopt if it is still to be assigned
  std::optional<std::uint32_t> stored;  // its index in the old version; nullopt if it is new
  bool has_moved = false, is_replaced = false;

  // Converts `source`. Its stated group is used if it has one, else `source.row.group`.
  static NextSource of(const ExaminedSource& source, std::optional<std::uint32_t> stored) {
    const Source& row = source.row;
    return {.name = row.name,
            .class_name = source.class_name,
            .pixels = row.pixels,
            .group = source.group.value_or(row.group),
            .split = source.split,
            .stored = stored};
  }
};

}  // namespace frag
