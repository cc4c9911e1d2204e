// SPDX-License-Identifier: Apache-2.0
//
// The sections of a report. Private to report.cc and its siblings.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/split/audit.h"

namespace frag {

// What the last cut said about files that it did not use: rows of file and reason, as HTML.
struct FileFates {
  std::vector<std::vector<std::string>> images;  // left out, or used in part
  std::vector<std::vector<std::string>> others;  // files that are not images
  bool known = false;                            // false without a cut report
};
FileFates fates_of(const DatasetFolder& folder);

// What needs attention: whether there are leaks, and which; and which images were left out.
std::string leaks_section(const DatasetFolder& folder, const AuditReport& audit);
std::string left_out_section(const FileFates& fates);

// Fragments of each class with their brightness and colour, a source with its tiles, its coverage,
// its contrast.
std::string pictures_section(const DatasetFolder& folder, std::uint64_t seed);

// The dataset's sources with their splits, and the files that are not images.
std::string files_section(const DatasetFolder& folder, const FileFates& fates);

// What was compared, and the warnings.
std::string audit_section(const AuditReport& audit);

}  // namespace frag
