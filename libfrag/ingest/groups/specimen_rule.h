// SPDX-License-Identifier: Apache-2.0
//
// Finds the rule behind a dataset's groups again: the column, folder or part of the names that puts
// its files into just those groups. So the groups themselves keep the rule, whichever release,
// survey or table has made them. Pure functions; thread-safe.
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
  std::optional<std::string> group;  // nullopt if it is new
  bool has_moved = false;            // then its name may contradict its group
};

struct Specimen {
  std::string name{};        // "mouse_03"; empty if the rule says nothing about the file
  std::string class_name{};  // only if each class has its own numbering
  auto operator<=>(const Specimen&) const = default;
};

// The cells of those columns of the scanned table that have no role.
NamedColumns columns_of_files(const SourceScan& scan, const std::vector<std::string>& files);
NamedColumns columns_of_files(const SourceScan& scan, const std::vector<PlacedFile>& files);

// Pairs of files of different groups that the column behind the groups calls one specimen.
std::vector<SourcePair> parted_by_groups(const std::vector<PlacedFile>& files,
                                         const NamedColumns& columns);

// One per file. A rule must account for half of what the groups join. A name may occur repeatedly,
// for the pages of a file; `columns` have a cell for each.
std::vector<Specimen> specimens_by_names(const std::vector<PlacedFile>& files,
                                         const NamedColumns& columns);

}  // namespace frag
