// SPDX-License-Identifier: Apache-2.0
//
// Finds the masks that go with images, and the classes in them (docs/reference/survey.md).
// Thread-safe.
#pragma once

#include <filesystem>
#include <span>

#include "libfrag/ingest/survey/folder_survey.h"

namespace frag {

enum class MaskSearch {
  never,
  without_classes,  // only if no folders give the images classes
  always,
};

// Proposes `labels`, `values`, `expression` and `exclude`, unless the recipe or its keys state
// them; nothing if there are no masks. The keys may name masks without their values.
FolderSurvey survey_masks(const std::filesystem::path& images, const std::filesystem::path& recipe,
                          std::span<const KeyText> keys, MaskSearch search);

}  // namespace frag
