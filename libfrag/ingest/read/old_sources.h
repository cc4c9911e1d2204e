// SPDX-License-Identifier: Apache-2.0
//
// The sources of a dataset in the form in which a cut finds them, to build its next version from.
#pragma once

#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/read/examine.h"

namespace frag {

// Returns the dataset's sources in order, with their groups and splits as stated ones. If it is
// anonymous, the original names are restored; Errc::not_found or bad_input if its key lacks them.
std::vector<ExaminedSource> sources_of_version(const DatasetFolder& dataset);

// The dataset's recipe. If the dataset is anonymous, `exclude` is restored from its key file.
Recipe recipe_of_version(const DatasetFolder& dataset);

// A source's name without its page and box: "a.tif" for "a.tif#2#0,0,64,64".
std::string file_of_source(std::string name);

// Whether `place` is the path `file` itself, or a folder that contains it.
inline bool is_at_or_below(const std::string& file, const std::string& place) {
  return file == place || file.starts_with(place.ends_with('/') ? place : place + "/");
}

}  // namespace frag
