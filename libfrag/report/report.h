// SPDX-License-Identifier: Apache-2.0
//
// Describes a dataset in a single self-contained HTML file, for a colleague, a reviewer or an
// archive.
#pragma once

#include <cstdint>
#include <string>

#include "libfrag/dataset/folder.h"

namespace frag {

struct ReportOptions {
  std::string title;       // plain text; empty: the name of the dataset's folder
  std::uint64_t seed = 1;  // for the example fragments
};

// Returns the HTML: what the dataset is; the balance of classes, splits and sizes; examples; a
// source with its tiles and coverage; contrast before and after, if the recipe changes it; and the
// audit of check(). It loads no other files, and all outside text is escaped. Parallel inside; the
// bytes are equal for any number of threads and one version of the libraries. Errors as check().
std::string write_report(const DatasetFolder& folder, const ReportOptions& options = {});

}  // namespace frag
