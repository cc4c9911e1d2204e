// SPDX-License-Identifier: Apache-2.0
//
// Resolves the files that --labels and --table name. Their paths are relative to the folder of
// images, but a shell completes them from the current folder, so both are accepted. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/ingest/survey/given_images.h"
#include "libfrag/ingest/survey/survey_terms.h"

namespace frag {

// Rewrites the paths of `labels`, `table` and `region` in `keys` that exist only from the current
// folder. If the folder of images has another file there, that wins, and a note is returned. May
// enter an archive's top folder. Adds the keys of a table of images; errors as add_keys_of_table().
std::vector<std::string> settle_labels(std::vector<KeyText>& keys,
                                       const std::filesystem::path& recipe, GivenImages& images);

// Throws Errc::not_found if `table` is missing; for a .csv, first writes a blank one for `images`.
void require_table(const std::filesystem::path& table, const std::filesystem::path& images);

// Proposes the classes of the masks that the stated table lists. Errors as scan_sources().
FolderSurvey survey_masks_of_table(const std::filesystem::path& images, const LabelScope& scope);

}  // namespace frag
