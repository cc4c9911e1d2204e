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

class GivenImages {
 public:
  // Errors as unpack_archive().
  explicit GivenImages(const std::filesystem::path& place);

  const std::filesystem::path& folder() const { return unpacked_ ? unpacked_->path() : place_; }
  bool is_unpacked() const { return unpacked_.has_value(); }
  const std::vector<std::string>& notes() const { return notes_; }

 private:
  std::filesystem::path place_;
  std::optional<TemporaryFolder> unpacked_;
  std::vector<std::string> notes_;
};

}  // namespace frag
