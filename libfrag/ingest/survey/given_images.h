// SPDX-License-Identifier: Apache-2.0
//
// The images that a user names: a folder, or an archive, which is unpacked while this object lives.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/temporary_folder.h"

namespace frag {

bool is_image_archive(const std::filesystem::path& place);

// The path with which a value of --labels begins: a whole file name, or the folders of a pattern
// before its first {field}. Empty if the value is no relative path.
std::string fixed_part_of_labels(const std::string& labels);

class GivenImages {
 public:
  // Uses the folder `place`, or unpacks that archive temporarily. Errors as unpack_archive().
  explicit GivenImages(const std::filesystem::path& place);
  // For an update: also enters an archive's top folder by the labels of `dataset`, which it opens.
  GivenImages(const std::filesystem::path& place, const std::filesystem::path& dataset);

  const std::filesystem::path& folder() const { return folder_; }
  bool is_unpacked() const { return unpacked_.has_value(); }
  const std::vector<std::string>& notes() const { return notes_; }

  // Makes an archive's single top folder the folder of images, if only that has the path with which
  // `labels`, a value of --labels, begins.
  void enter_top_folder(const std::string& labels);

 private:
  std::filesystem::path folder_;
  std::optional<TemporaryFolder> unpacked_;
  std::vector<std::string> notes_;
};

}  // namespace frag
