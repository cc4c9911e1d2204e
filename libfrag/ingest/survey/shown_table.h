// SPDX-License-Identifier: Apache-2.0
//
// The table of images as a plan shows it to the user. Any thread.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "libfrag/ingest/read/survey.h"
#include "libfrag/labels/image_table.h"

namespace frag {

// The specimen of a source; nullopt if that is not known. Throws Error if it is not used.
using SpecimenOf = std::function<std::optional<std::string>(const ExaminedSource&)>;

// The scan of `survey` with all that is known by now. A file gets a row for each page if those
// differ, and a file that gives no source is left out.
SourceScan completed_rows(const Survey& survey, const SpecimenOf& specimen_of);

// "a/1.png: class a, specimen p3" for a few rows from all over the table.
std::vector<std::pair<std::string, std::string>> some_rows(const ImageCells& cells);

// Writes kImageTable into `folder`, and beside it the recipe that has filled it. Returns how to
// give them back. Errc::usage if another table is there, since a person may have edited it.
std::string write_table(const std::filesystem::path& folder, const ImageCells& cells,
                        Recipe recipe);

}  // namespace frag
