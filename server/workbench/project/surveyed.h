// SPDX-License-Identifier: Apache-2.0
//
// The user's settings, completed by a survey of the folder's layout.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/ingest/survey/folder_survey.h"
#include "libfrag/labels/image_table.h"
#include "server/workbench/project/settings.h"

namespace frag::workbench {

struct Surveyed {
  // Surveys the folder `images`, and adds the proposed keys to `chosen`; none if it is unreadable.
  Surveyed(const std::filesystem::path& images, Settings chosen);

  // Adds the survey's findings, any question for the user, and the recipe keys for each table of
  // images to `list`, an answer of list_images().
  void explain(const std::filesystem::path& images, Json& list) const;
  // Returns the table of images under these settings; with blank labels if the recipe gives none.
  ImageCells table(const std::filesystem::path& images) const;

  // Returns notes on what `fragtrain auto` will find in the pixels. It reads up to 64 images.
  std::vector<std::string> about_pixels(const std::filesystem::path& images) const;

  Settings settings;
  FolderSurvey survey;
};

// Returns the answer to GET /v1/masks: the `values` in the masks that match `pattern`, and a rule
// for the `labels`, from the settings if they have this pattern. Errors as Settings::scan().
Json describe_masks(const std::filesystem::path& images, Settings settings,
                    const std::string& pattern);

}  // namespace frag::workbench
