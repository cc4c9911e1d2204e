// SPDX-License-Identifier: Apache-2.0
//
// Remembers which image files agreed with a dataset at its last update, so that the next one need
// not read them again. The file NAME.checked has one digest per image file and no names; without
// it, an update only takes longer.
//
// Belongs to one thread.
#pragma once

#include <filesystem>
#include <map>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "libfrag/ingest/read/examine.h"

namespace frag {

std::filesystem::path checked_file_of(const std::filesystem::path& dataset);

// Whether reading the file tells the user nothing. Other files must be read again to tell it again.
bool is_unremarkable(const Examination& examined);

class CheckedFiles {
 public:
  using Sources = std::vector<const ExaminedSource*>;

  explicit CheckedFiles(const std::filesystem::path& dataset);

  // Call before an image file is read, with its entries and its sources in the dataset. True if
  // neither has changed since confirm().
  bool is_unchanged(std::span<const LabelledFile> entries, const LabelRule& rule,
                    const Sources& sources);
  // The same if the dataset does not have the file.
  void look_at(std::span<const LabelledFile> entries, const LabelRule& rule);
  // The file, as one of those found it, gives exactly these sources.
  void confirm(const std::string& file, const Sources& sources);
  // Writes what was confirmed. Errc::io.
  void save() const;

 private:
  const std::filesystem::path path_;
  std::unordered_set<std::string> before_;
  std::map<std::string, std::string> states_;  // by file
  std::string confirmed_;
};

}  // namespace frag
