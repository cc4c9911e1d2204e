// SPDX-License-Identifier: Apache-2.0
//
// Recovers the rule behind a dataset's groups: the column, folder or part of the names that yields
// just those groups. So no rule is stored, whichever release, survey or table made them. Pure.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/ingest/groups/group_candidates.h"
#include "libfrag/labels/labels.h"

namespace frag {

struct PlacedFile {
  std::string name;
  std::string class_name;
  std::optional<std::string> group;  // its group in the dataset; nullopt if the file is new
  bool has_moved = false;  // it was moved or renamed, so its name may contradict its group
};

struct Specimen {
  std::string name{};        // "mouse_03"; empty if the rule says nothing about the file
  std::string class_name{};  // empty unless each class numbers its specimens separately
  auto operator<=>(const Specimen&) const = default;
};

// Returns the scanned table's columns that have no role, with a cell for each of `files`.
NamedColumns columns_of_files(const SourceScan& scan, const std::vector<std::string>& files);
NamedColumns columns_of_files(const SourceScan& scan, const std::vector<PlacedFile>& files);

// Returns pairs of files in different groups that the column behind the groups calls one specimen.
std::vector<SourcePair> parted_by_groups(const std::vector<PlacedFile>& files,
                                         const NamedColumns& columns);

// Returns the specimen of each file, by the column or part of the names that best explains the
// existing groups; all are empty if none explains half of what the groups join. A name may repeat,
// for the pages of a file. `columns` have a cell for each of `files`.
std::vector<Specimen> specimens_by_names(const std::vector<PlacedFile>& files,
                                         const NamedColumns& columns);

}  // namespace frag
