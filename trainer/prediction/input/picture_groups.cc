// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/picture_groups.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

// Absolute, and without a slash at its end.
fs::path whole_path(const fs::path& path) {
  return (fs::current_path() / path / "").lexically_normal().parent_path();
}

fs::path folder_of_files(const std::vector<std::string>& places) {
  fs::path common;
  for (const std::string& place : places) {
    if (fs::is_directory(place)) continue;
    const fs::path folder = whole_path(place).parent_path();
    if (common.empty()) common = folder;
    while (std::ranges::mismatch(common, folder).in1 != common.end()) common = common.parent_path();
  }
  return common;
}

}  // namespace

PictureGroups::PictureGroups(std::vector<std::string> places, const std::string& expression,
                             bool overrules)
    : places_(std::move(places)),
      rule_(expression),
      overrules_(overrules),
      of_files_(folder_of_files(places_)) {}

// As the user wrote it; empty for a file that was named itself.
fs::path PictureGroups::folder_of(const std::string& name) const {
  for (const std::string& place : places_) {
    fs::path folder = fs::path(place) / "";
    if ((places_.size() == 1 || name.starts_with(folder.string())) && fs::is_directory(folder))
      return folder;
  }
  return {};
}

std::string PictureGroups::group_of(const Picture& picture) const {
  if (places_.empty()) {
    if (!picture.group.empty()) return picture.group;
    throw Error(Errc::usage, "this needs the group of each image, but " + picture.name +
                                 " has none; give the groups with the images");
  }
  const fs::path folder = folder_of(picture.name);
  // It tells equal groups in several folders apart.
  fs::path prefix = places_.size() > 1 ? folder : "";
  if (picture.source && !overrules_) return prefix.string() + picture.group;
  if (!rule_.is_given()) {
    throw Error(Errc::usage,
                "the model classifies groups of images; give each group a subfolder and add "
                "<group> '([^/]+)/', or another expression that finds it"_spelled);
  }
  fs::path above = folder.empty() ? of_files_ : whole_path(folder);
  fs::path name = folder.empty() ? whole_path(picture.name).lexically_relative(above)
                                 : fs::path(picture.name.substr(prefix.string().size()));
  for (;; above = above.parent_path()) {
    try {
      return prefix.string() + rule_.group_of(name);
    } catch (const Error&) {
      if (!above.has_relative_path()) throw;
    }
    name = above.filename() / name;
    prefix = prefix.parent_path().remove_filename();
  }
}

}  // namespace frag::trainer
