// SPDX-License-Identifier: Apache-2.0
//
// Joins equal remarks on several images, so that each is logged once.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// Logs the remark as a warning if it `warns`, and otherwise as a note.
void tell_remark(const PictureRemark& remark);

class RemarkList {
 public:
  void add(const std::string& image, const PictureRemark& remark);
  // Logs each remark once, as "a.png and 11 more: ...". Beyond 20 notes or warnings, as details.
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
