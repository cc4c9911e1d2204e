// SPDX-License-Identifier: Apache-2.0
//
// Reads a folder of images and proposes keys of a recipe, each with its evidence. Thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/ingest/survey/pixel_survey.h"
#include "libfrag/ingest/survey/proposal.h"
#include "libfrag/ingest/survey/survey_terms.h"
#include "libfrag/ingest/survey/unused_signs.h"

namespace frag {

// Moves those keys out of `keys` that the survey can complete.
std::vector<KeyText> take_open_keys(const std::filesystem::path& recipe, std::vector<KeyText>& keys,
                                    MaskSearch masks);

struct SurveyScope {
  std::optional<PixelScope> pixels{};  // absent: only the layout
  std::vector<std::string> classes{};  // if they are known
  LabelScope labels{};
  std::optional<UnusedScope> unused{};  // absent: what the labels leave unused is no question
};

// Proposes no key that `asked` states. Errors as walk_folder().
FolderSurvey survey_folder(const std::filesystem::path& images, const AskedRecipe& asked,
                           const SurveyScope& scope = {});

// The names of all images in a folder without classes, whatever labels `asked` states. As with
// classes, masks and thumbnails are left out, and `notes` gets the evidence. Errors as above.
std::vector<std::string> unlabelled_images(const std::filesystem::path& images,
                                           const AskedRecipe& asked,
                                           std::vector<std::string>& notes);

// A recipe as the end of a command: " --recipe r.toml --tile 64".
std::string options_text(const std::filesystem::path& recipe, std::span<const KeyText> keys);

}  // namespace frag
