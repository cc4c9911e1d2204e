// SPDX-License-Identifier: Apache-2.0
//
// The files that --labels and --table name. Their paths count from the folder of images, but a
// shell completes them from the current folder. Both are accepted. Any thread.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/ingest/survey/given_images.h"
#include "libfrag/ingest/survey/survey_terms.h"

namespace frag {

// Rewrites such a key if only the current folder has that file, or the folder with which that
// pattern begins. Returns a note if both have one and they differ; the images' one is used then.
// It may enter the top folder of an archive. For a table of images, it calls add_keys_of_table().
// Errors as those two functions.
std::vector<std::string> settle_labels(std::vector<KeyText>& keys,
                                       const std::filesystem::path& recipe, GivenImages& images);

// If `table` does not exist, it writes a blank one for `images` there, and throws Errc::not_found.
void require_table(const std::filesystem::path& table, const std::filesystem::path& images);

// survey_masks() for those in the table that `scope` states. Errors as scan_sources().
FolderSurvey survey_masks_of_table(const std::filesystem::path& images, const LabelScope& scope);

}  // namespace frag
