// SPDX-License-Identifier: Apache-2.0
//
// Joins equal remarks on several images, so that each is told once.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// As a note or a warning.
void tell_remark(const PictureRemark& remark);

class RemarkList {
 public:
  void add(const std::string& image, const PictureRemark& remark);
  // "a.png and 11 more: ...". After 20 notes or 20 warnings, the others are details.
  void tell() const;

 private:
  struct Images {
    Notice notice;
    std::string first;
    std::uint64_t count = 0;
  };

  std::map<std::pair<std::string, bool>, Images> of_images_;  // by text, and whether it warns
};

}  // namespace frag::trainer
