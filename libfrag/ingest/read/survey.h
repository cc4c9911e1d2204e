// SPDX-License-Identifier: Apache-2.0
//
// Lists the sources that a recipe finds in a folder of images, from the files' headers alone.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/ingest/read/examine.h"

namespace frag {

// The sources of one entry of a scan. They have no fragments yet, and placeholders for digests.
struct Headers {
  std::vector<ExaminedSource> sources;
  std::vector<Notice> problems;
};

struct Survey {
  SourceScan scan;
  std::vector<Headers> headers;  // one for each of scan.files
};

// Scans `images` and reads every header on all cores, with a progress bar named `phase`. Converts
// vendor files and joins channels. `other_columns` as in ScanOptions. Errors as scan_for_recipe().
Survey survey_images(const std::filesystem::path& images, const Recipe& recipe,
                     const std::string& phase, bool other_columns = false);

}  // namespace frag
