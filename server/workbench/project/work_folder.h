// SPDX-License-Identifier: Apache-2.0
//
// The folder in which the workbench reads images and the programs write their results.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/json.h"

namespace frag::workbench {

// Immutable; thread-safe.
class WorkFolder {
 public:
  // Errc::not_found if there is no such folder.
  explicit WorkFolder(const std::filesystem::path& path);

  const std::filesystem::path& path() const { return path_; }

  // The file or folder at `name`, relative to this folder. HttpError 404 if it does not exist or
  // leads out of it.
  std::filesystem::path find(const std::string& name) const;

  // {"path", "folders": [name...], "images": [name...], "all_images"}: the folders in the folder
  // `name`, and the first images below it. Datasets and trained networks are left out.
  Json list(const std::string& name) const;

 private:
  std::filesystem::path path_;
};

}  // namespace frag::workbench
