// SPDX-License-Identifier: Apache-2.0
//
// A table of images that belong together, as `frag check --groups` writes it:
//
//   source,group
//   gels/a.png,gels/a.png
//   gels/copy-of-a.jpg,gels/a.png
//
// read_table() reads it, and its columns may have the usual names of paths and groups. Its paths
// name files as those of a table of labels do.
//
// Immutable after construction; thread-safe.
#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/dataset/tables.h"
#include "libfrag/labels/tables/label_row.h"

namespace frag {

// As unite_groups() for names, but in the table itself.
void unite_groups(SourceTable& sources, std::span<const SourcePair> pairs);

// Such a table, with a row for every source. `names` and `groups` have an entry per source.
std::string table_of_groups(const std::vector<std::string>& names,
                            const std::vector<std::string>& groups);

class GroupTable {
 public:
  // Errc::not_found, Errc::io, or Errc::bad_input with the line.
  explicit GroupTable(const std::filesystem::path& file);

  // Unites the groups of the sources that the table puts into one group; other sources keep theirs.
  // `originals` maps the names of an anonymous dataset to those in the table. Rows that fit no
  // source get a note, and no more, because copies may have been deleted since; Errc::bad_input if
  // none fits. Returns for each source whether the table gives it a group.
  std::vector<bool> apply(Tables& tables,
                          const std::map<std::string, std::string>& originals = {}) const;

 private:
  // By the names of files, for a dataset of decoder 3 or later.
  std::map<std::string, LabelRow> rows_of_files(std::vector<std::string> files) const;
  void tell_unmatched(const std::set<std::int64_t>& matched) const;

  std::string file_;
  std::map<std::string, LabelRow> as_written_;  // by source
  std::vector<LabelRow> rows_;                  // with the group as their class
};

}  // namespace frag
