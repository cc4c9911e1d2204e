// SPDX-License-Identifier: Apache-2.0
//
// Reads a plate map as people save it: a list with a row for each well, or grids that are laid out
// like the plate. docs/reference/studies.md describes both. Pure functions.
#pragma once

#include <compare>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

struct Well {
  int row = 0, column = 0;  // from 1

  auto operator<=>(const Well&) const = default;
  std::string name() const;  // as "B07"
};

// Parses the name of a well, such as B07, B7, b-07, "B - 07" or r02c07; nullopt for other text.
std::optional<Well> well_named(std::string_view text);

struct PlateMap {
  std::vector<std::string> titles{};
  // The wells of each plate, by the plate's name ("" if the map names none). A well has a cell for
  // each title, not all empty. Numbers include their unit if a column or grid gives one.
  std::map<std::string, std::map<Well, std::vector<std::string>>> plates{};
};

// Parses the plate map in `bytes`; nullopt for any other table. Errors as read_sheets(); also
// Errc::bad_input naming `name` if a well gets two values, or a row names no well.
std::optional<PlateMap> read_plate_map(std::string_view bytes, const std::string& name);

}  // namespace frag
