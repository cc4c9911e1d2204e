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
  // `places` are those of open_pictures(); without any, images bring their groups. With
  // `overrules`, the expression also replaces the groups of datasets.
  PictureGroups(std::vector<std::string> places, const std::string& expression, bool overrules);

  // The expression sees the name below the image's folder. If it finds nothing there, it sees one
  // more folder at a time. Errc::bad_input if that does not help, Errc::usage without an
  // expression.
  std::string group_of(const Picture& picture) const;

 private:
  std::filesystem::path folder_of(const std::string& name) const;

  std::vector<std::string> places_;
  GroupRule rule_;
  bool overrules_;
  std::filesystem::path of_files_;  // the deepest folder that holds all files among the places
};

}  // namespace frag::trainer
