// SPDX-License-Identifier: Apache-2.0
//
// classes.csv: the colour of each class that a project has met, and the classes that a person has
// named for sorting and painting.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "libfrag/labels/tables/named_rows.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kClassTable = "classes.csv";

// Holds the project's lock while it exists, and stores each change before it returns. `own` is
// kOwnImages or kOwnPixels.
class ClassTable {
 public:
  // Errors as NamedRows.
  explicit ClassTable(Project& project);

  // The number of each one's colour, by name. New ones get the next free numbers.
  Json colours(const std::vector<std::string>& names);
  // Stores those.
  void keep();

  // In the order in which they were named.
  std::vector<std::string> named(const std::string& own) const;
  // In the masks of strokes, by class.
  std::map<std::string, std::uint8_t> values() const;

  // Errc::bad_input for the 255th class of pixels.
  void add(const std::string& own, const std::string& name);
  void remove(const std::string& own, const std::string& name);
  // A new name keeps the colour and the value. HttpError 409 if `to` is painted already.
  void rename(const std::string& own, const std::string& from, const std::string& to);

 private:
  NamedRows::Row& row_of(const std::string& name);
  std::int64_t next_in(const char* title, std::int64_t first) const;

  Project& project_;
  const std::unique_lock<WritingMutex> lock_;
  const std::filesystem::path file_;
  NamedRows table_;
};

}  // namespace frag::workbench
