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

// Removes from `keys` and returns the keys of labels that the survey must complete, such as a
// pattern of masks. Returns none if the stated labels need no survey.
std::vector<KeyText> take_open_keys(const std::filesystem::path& recipe, std::vector<KeyText>& keys,
                                    MaskSearch masks);

struct SurveyScope {
  std::optional<PixelScope> pixels{};  // nullopt: survey only the layout, and not the pixels
  std::vector<std::string> classes{};  // the names of the classes, if they are known in advance
  LabelScope labels{};
  std::optional<UnusedScope> unused{};  // nullopt: do not ask about unused splits or specimens
};

// Surveys `images` and proposes the recipe keys that `asked` leaves open. Errors as walk_folder().
FolderSurvey survey_folder(const std::filesystem::path& images, const AskedRecipe& asked,
                           const SurveyScope& scope = {});

// Lists the images of a folder without masks and thumbnails, whatever labels `asked` states.
// `notes` gets what was left out, and why. Errors as walk_folder().
std::vector<std::string> unlabelled_images(const std::filesystem::path& images,
                                           const AskedRecipe& asked,
                                           std::vector<std::string>& notes);

// Spells a recipe file and keys as options for a shell: " --recipe r.toml --tile 64".
std::string options_text(const std::filesystem::path& recipe, std::span<const KeyText> keys);

}  // namespace frag
