// SPDX-License-Identifier: Apache-2.0
//
// Finds the group of each image for a classifier of groups, however the user names the images.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/ingest/read/group_rule.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

class PictureGroups {
 public:
  // `places` are the paths given to open_pictures(); without any, images must bring their groups.
  // `expression` finds a group in a name. With `overrules`, it also replaces a dataset's groups.
  PictureGroups(std::vector<std::string> places, const std::string& expression, bool overrules);

  // Returns the image's group. The expression is tried on the name below its place, then with one
  // more parent folder at a time. Errc::bad_input if it never matches; Errc::usage if it is empty.
  std::string group_of(const Picture& picture) const;

 private:
  std::filesystem::path folder_of(const std::string& name) const;

  std::vector<std::string> places_;
  GroupRule rule_;
  bool overrules_;
  std::filesystem::path of_files_;  // the deepest folder that holds all files among the places
};

}  // namespace frag::trainer
