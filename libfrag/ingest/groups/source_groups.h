// SPDX-License-Identifier: Apache-2.0
//
// Which sources of a dataset belong together: stated groups, copies, overlaps and hidden specimens.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libfrag/ingest/groups/comparison.h"
#include "libfrag/ingest/groups/earlier_groups.h"
#include "libfrag/ingest/groups/hidden_groups.h"

namespace frag {

struct GroupRequest {
  std::vector<bool> listed{};        // by source, if a GroupTable has been applied: it has a row
  const SourceScan* scan = nullptr;  // of a cut; its other columns may name specimens
  bool has_history = false;          // but not kHistoryColumns
  bool independent = false;          // the user says that only copies belong together
  EarlierGroups earlier{};
};

// The vectors of names have one per source, also the original ones of an anonymous dataset. A
// united group is named after that of its first source.
struct SourceGroups {
  std::vector<std::string> names;        // of the sources
  std::vector<std::string> given;        // by the labels, the recipe and the table
  std::vector<std::string> with_copies;  // those, united by copies
  std::vector<std::string> united;       // with all that was found
  bool given_join = false;               // sources that are neither copies nor parts of one file
  // The user has stated neither groups nor independence, and most images are in no specimen.
  bool are_unknown = false;
  Sought sought = Sought::copies;
  std::vector<SourcePair> copies, overlaps;
  HiddenGroups hidden;

  // For people: how they are known, as in "from folders like ...", and how to correct that.
  std::string origin, advice;
  std::vector<Notice> notes, warnings;

  std::string explanation() const { return advice.empty() ? origin : origin + "; " + advice; }
  // Whether overlaps, names or columns have joined images, and not only the user and copies.
  bool are_guessed() const { return united != with_copies; }
};

// `tables` have the given groups, and need no splits. `originals` is the key of an anonymous
// dataset. Errors as Comparison::compare().
SourceGroups find_groups(const Tables& tables, const std::map<std::string, std::string>& originals,
                         const GroupRequest& request, Comparison& comparison);

// The classes that the fragments of a source have, by number.
std::vector<std::uint32_t> classes_of(const Source& source);

}  // namespace frag
