// SPDX-License-Identifier: Apache-2.0
//
// Which sources of a dataset belong together: stated groups, copies, overlaps and hidden specimens.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/audit/resemblances.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/groups/earlier_groups.h"
#include "libfrag/ingest/groups/hidden_groups.h"

namespace frag {

struct GroupRequest {
  std::filesystem::path table{};  // as GroupTable reads it; empty: none
  NamedColumns columns{};
  bool infers = true;       // overlaps and hidden specimens, unless the user has stated groups
  EarlierGroups earlier{};  // count only with those
};

// The vectors of names have one per source. A united group is named after that of its first source.
struct SourceGroups {
  std::vector<std::string> given;   // by the dataset and the table
  std::vector<std::string> united;  // with all that was found
  bool given_join = false;          // sources that are neither copies nor parts of one file
  bool inferred = false;            // it has looked for overlaps and hidden specimens
  // The user has stated neither groups nor independence, and most images are in no specimen.
  bool are_unknown = false;
  Sought sought = Sought::copies;
  std::vector<SourcePair> copies, overlaps;
  HiddenGroups hidden;
};

// Decodes every source once, on all cores. Errors as check().
SourceGroups survey_groups(const DatasetFolder& folder, const GroupRequest& request);

// Where groups that were found come from: "from folders like ...".
std::string evidence_for(const HiddenGroups& hidden);
// Sentences on what else the specimens could be.
std::vector<Notice> doubts_about(const HiddenGroups& hidden);

// Gives the sources of a dataset these groups, and new splits unless it `keeps_splits`, as a cut
// with table_of_groups() would. Returns its id. Errors as assign_splits().
std::string regroup(const DatasetFolder& folder, const std::vector<std::string>& groups,
                    bool keeps_splits);

// The table, for GroupTable, of the groups with several sources.
std::string table_of_groups(const SourceTable& sources, const std::vector<std::string>& groups);

}  // namespace frag
