// SPDX-License-Identifier: Apache-2.0
//
// Matches the groups and images that a withdrawal names with a dataset's sources. Not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/ingest/read/examine.h"
#include "libfrag/ingest/withdraw/withdraw.h"
#include "libfrag/labels/labels.h"

namespace frag {

class NamedForWithdrawal {
 public:
  // `options` must outlive this object. Scans any `options.folder`, with scan_for_split()'s errors.
  NamedForWithdrawal(const WithdrawOptions& options, const Recipe& recipe,
                     const std::vector<ExaminedSource>& sources);

  // Whether the options name this source, given with its original name and group. Records matches.
  bool has(const Source& row);
  bool has_group(const std::string& name) const;
  // Throws Errc::not_found, suggesting a similar name, if has() has matched no row to some name.
  void require_found() const;

  // Returns `notes` plus warnings about what stays: groups spelled nearly like a named one, and
  // other images in the group of a named specimen.
  std::vector<std::string> notes(std::vector<std::string> notes) const;

 private:
  void find_specimens(const Recipe& recipe, const std::vector<ExaminedSource>& sources);
  std::optional<std::string> stated_group(const Source& row) const;
  std::string similar_to(const std::string& name) const;

  const WithdrawOptions& options_;
  std::map<std::string, bool> groups_, images_;  // the named ones; true once a source has matched
  std::map<std::string, std::vector<LabelledFile>> stated_;  // the folder's entries, by file
  std::map<std::string, std::string> specimens_;  // the specimen that a file's name tells, by file
  std::map<std::string, std::string> missing_;    // the table's groups of deleted files
  std::map<std::string, std::set<std::string>> unlisted_;  // staying, unlisted sources by group
  std::set<std::string> joined_;  // stored groups with a source that the folder's labels name
  std::set<std::string> other_groups_;
  std::set<std::string> touched_;               // stored groups that contain a named specimen
  std::map<std::string, std::string> staying_;  // by stored group: one source that stays
  std::set<std::string> others_;  // names in the dataset that were not asked for, for suggestions
};

}  // namespace frag
