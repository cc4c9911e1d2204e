// SPDX-License-Identifier: Apache-2.0
//
// What placing the new images of a dataset needs to know of each source. A value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libfrag/ingest/read/examine.h"

namespace frag {

// A source of the next version, with its original name.
struct NextSource {
  std::string name, class_name, pixels;
  std::string group;
  std::optional<std::string> split;     // nullopt: it is still to be drawn
  std::optional<std::uint32_t> stored;  // its number in the dataset; nullopt: it is new
  bool has_moved = false, is_replaced = false;

  // `row.group` counts unless `group` is set.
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
