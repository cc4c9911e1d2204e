// SPDX-License-Identifier: Apache-2.0
//
// Which sources the names of a withdrawal mean. Belongs to one thread.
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
  // `options` must outlive it. With their `folder`, errors as scan_for_split().
  NamedForWithdrawal(const WithdrawOptions& options, const Recipe& recipe,
                     const std::vector<ExaminedSource>& sources);

  // `row` has its original name and group.
  bool has(const Source& row);
  bool has_group(const std::string& name) const;
  // Errc::not_found, with a similar name, if one of the names has matched no row so far.
  void require_found() const;

  // `notes`, and one for each group that stays although its name is nearly one of the options, and
  // for what stays of the group of a named specimen.
  std::vector<std::string> notes(std::vector<std::string> notes) const;

 private:
  void find_specimens(const Recipe& recipe, const std::vector<ExaminedSource>& sources);
  std::optional<std::string> stated_group(const Source& row) const;
  std::string similar_to(const std::string& name) const;

  const WithdrawOptions& options_;
  std::map<std::string, bool> groups_, images_;              // whether a source has the name
  std::map<std::string, std::vector<LabelledFile>> stated_;  // by file; each has its group
  std::map<std::string, std::string> specimens_;             // by file, if its name tells one
  std::map<std::string, std::string> missing_;               // the table's groups of deleted files
  std::map<std::string, std::set<std::string>> unlisted_;    // by stored group, if they stay
  std::set<std::string> joined_;  // stored groups that hold a named one of the folder
  std::set<std::string> other_groups_;
  std::set<std::string> touched_;               // stored groups with a specimen that is named
  std::map<std::string, std::string> staying_;  // by stored group: a source that is not named
  std::set<std::string> others_;                // names that were not asked for
};

}  // namespace frag
