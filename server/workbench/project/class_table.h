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

// Holds the project's lock while it exists. add(), remove() and rename() store their change at
// once. `own` is kOwnImages for the classes of whole images, or kOwnPixels for painted ones.
class ClassTable {
 public:
  // Errors as NamedRows.
  explicit ClassTable(Project& project);

  // Returns {class: colour number} for `names`. A new class gets the next free number; see keep().
  Json colours(const std::vector<std::string>& names);
  // Writes the table, with the colours that colours() has given to new classes.
  void keep();

  // Returns the classes that a person has added for the labels `own`, in the order of the table.
  std::vector<std::string> named(const std::string& own) const;
  // Returns the pixel value (1 to 254) of each painted class in the stroke masks.
  std::map<std::string, std::uint8_t> values() const;

  // Adds a class to the labels `own`, if it is new. Errc::bad_input for the 255th painted class.
  void add(const std::string& own, const std::string& name);
  void remove(const std::string& own, const std::string& name);
  // Renames a class; a new name keeps the colour and value. HttpError 409 if `to` has a value.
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
