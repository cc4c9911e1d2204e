// SPDX-License-Identifier: Apache-2.0
//
// Prepares the table of images that a plan shows to the user or writes. Thread-safe.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "libfrag/ingest/read/survey.h"
#include "libfrag/labels/image_table.h"

namespace frag {

// Returns the specimen of a source, or nullopt if unknown. Throws Error if the source is not used.
using SpecimenOf = std::function<std::optional<std::string>(const ExaminedSource&)>;

// Returns the scan of `survey` with each file's class, specimen and split filled in. A file gets a
// row per page if its pages differ in these, and is marked as not used if it gives no source.
SourceScan completed_rows(const Survey& survey, const SpecimenOf& specimen_of);

// A few used rows from all over the table, as path and summary: "a/1.png", "class a, specimen p3".
std::vector<std::pair<std::string, std::string>> some_rows(const ImageCells& cells);

// Writes `cells` as kImageTable into `folder`, with the recipe's rule as rule.toml. Returns advice
// on passing them back. Errc::usage if either exists and differs: a person may have edited it.
std::string write_table(const std::filesystem::path& folder, const ImageCells& cells,
                        Recipe recipe);

}  // namespace frag
