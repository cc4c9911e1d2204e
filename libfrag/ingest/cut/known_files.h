// SPDX-License-Identifier: Apache-2.0
//
// The image files that a dataset already has, and how they changed since.
//
// Belongs to one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/read/anonymiser.h"
#include "libfrag/labels/labels.h"

namespace frag {

class KnownFiles {
 public:
  // `key` has the names of an anonymous dataset, and is null otherwise. Both must outlive this
  // object.
  KnownFiles(const DatasetFolder& old, const Anonymiser* key);

  bool has(const std::string& file_name) const { return sources_.count(file_name) != 0; }
  // `entries` all belong to one image file of the dataset.
  void compare(std::span<const LabelledFile> entries);
  // Changes found by compare() that adding images does not apply: replaced images, changed labels
  // and groups and, if the folder has some of the dataset's images, those that are gone. One
  // sentence each.
  std::vector<std::string> notes(const std::filesystem::path& images) const;

 private:
  struct Found {
    std::uint64_t files = 0;
    std::string first;
    void add(const std::string& name) {
      if (files++ == 0) first = name;
    }
    // "3 images, for example a/1.png"
    std::string text() const;
  };
  using Sources = std::multimap<std::string, std::uint32_t>;

  std::string original(const std::string& name) const;
  std::string name_of(std::uint32_t source) const;
  bool is_replaced(const LabelledFile& entry, const SourceFile& stored) const;
  bool has_labels_of(const LabelledFile& entry) const;
  Found gone_from(const std::filesystem::path& images) const;

  const DatasetFolder& old_;
  const Anonymiser* key_;
  std::int64_t written_ = 0;   // when the dataset was written, in nanoseconds since 1970
  Sources sources_;            // by name, and by every possible name of their file
  std::vector<bool> present_;  // by source: compare() saw its file
  Found replaced_, labelled_, regrouped_;
};

}  // namespace frag
