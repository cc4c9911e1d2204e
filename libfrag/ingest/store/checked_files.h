// SPDX-License-Identifier: Apache-2.0
//
// Remembers which image files agreed with a dataset at its last update, so that the next one need
// not read them again. The file NAME.checked has one digest per image file and no names; without
// it, an update only takes longer. Not thread-safe.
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

// Whether a file has no problem, remark or note. Other files are read again to repeat the message.
bool is_unremarkable(const Examination& examined);

class CheckedFiles {
 public:
  using Sources = std::vector<const ExaminedSource*>;

  explicit CheckedFiles(const std::filesystem::path& dataset);

  // Whether the image file, its labels and its `sources` in the dataset are as the last update
  // saved them. Also calls look_at(), so call it before the file is read.
  bool is_unchanged(std::span<const LabelledFile> entries, const LabelRule& rule,
                    const Sources& sources);
  // Records the size, times and labels of an image file for confirm(). Call before it is read.
  void look_at(std::span<const LabelledFile> entries, const LabelRule& rule);
  // Records that `file`, in the state that look_at() saw, yields exactly `sources`.
  void confirm(const std::string& file, const Sources& sources);
  // Replaces NAME.checked by the records of confirm(). Errc::io.
  void save() const;

 private:
  const std::filesystem::path path_;
  std::unordered_set<std::string> before_;
  std::map<std::string, std::string> states_;  // a digest of each file's state, by its name
  std::string confirmed_;
};

}  // namespace frag
