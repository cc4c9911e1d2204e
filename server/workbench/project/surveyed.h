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
  // A folder that cannot be read gives no proposals.
  Surveyed(const std::filesystem::path& images, Settings chosen);

  // Adds the evidence, any question, and the keys for each table of images to an answer of
  // list_images().
  void explain(const std::filesystem::path& images, Json& list) const;
  // As it is now, or blank if no image has a label.
  ImageCells table(const std::filesystem::path& images) const;

  // What `fragtrain auto` will find in the pixels. It reads up to 64 images.
  std::vector<std::string> about_pixels(const std::filesystem::path& images) const;

  Settings settings;
  FolderSurvey survey;
};

// The answer to GET /v1/masks. The survey proposes the `labels`, unless the settings have masks
// with that pattern already. Errors as Settings::scan().
Json describe_masks(const std::filesystem::path& images, Settings settings,
                    const std::string& pattern);

}  // namespace frag::workbench
