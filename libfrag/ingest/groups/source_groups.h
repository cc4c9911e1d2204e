// SPDX-License-Identifier: Apache-2.0
//
// Finds the sources that belong together: stated groups, copies, overlaps and hidden specimens.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libfrag/ingest/groups/comparison.h"
#include "libfrag/ingest/groups/earlier_groups.h"
#include "libfrag/ingest/groups/hidden_groups.h"

namespace frag {

struct GroupRequest {
  std::vector<bool> listed{};        // whether --groups lists each source; empty without that table
  const SourceScan* scan = nullptr;  // null outside a cut; its other columns may name specimens
  bool has_history = false;          // ignore kHistoryColumns in the search for specimens
  bool independent = false;          // the user says that only copies belong together
  EarlierGroups earlier{};
};

// The groups of a dataset's sources. The vectors of names have an entry per source, with original
// names even in an anonymous dataset. A merged group keeps the group name of its first source.
struct SourceGroups {
  std::vector<std::string> names;        // the name of each source
  std::vector<std::string> given;        // each source's group by the labels, recipe and --groups
  std::vector<std::string> with_copies;  // each source's given group, merged with those of copies
  std::vector<std::string> united;       // each source's final group, with all that was found
  bool given_join = false;  // some given group joins different files that are not copies
  // True if the user has stated neither groups nor independence, and most images have no specimen.
  bool are_unknown = false;
  Sought sought = Sought::copies;
  std::vector<SourcePair> copies, overlaps;
  HiddenGroups hidden;

  // For messages: where the groups come from ("from folders like ..."), and how to correct them.
  std::string origin, advice;
  std::vector<Notice> notes, warnings;

  std::string explanation() const { return advice.empty() ? origin : origin + "; " + advice; }
  // Whether overlaps, names or columns have joined images, and not only the user and copies.
  bool are_guessed() const { return united != with_copies; }
};

// Searches for copies, overlaps and specimens, and merges the given groups of `tables` by them.
// `originals` maps the hashes of an anonymous dataset to names. Errors as Comparison::compare().
SourceGroups find_groups(const Tables& tables, const std::map<std::string, std::string>& originals,
                         const GroupRequest& request, Comparison& comparison);

// The numbers of the classes that the fragments of `source` have.
std::vector<std::uint32_t> classes_of(const Source& source);

}  // namespace frag
