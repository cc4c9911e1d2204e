// SPDX-License-Identifier: Apache-2.0
//
// Collects what a prediction has to say about its images, so that each thing is said once.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "trainer/model/predict/picture.h"

namespace frag::trainer {

class RemarkList {
 public:
  // About the whole prediction.
  void add(PictureRemark remark) { general_.push_back(std::move(remark)); }
  void add(const std::string& image, const PictureRemark& remark);

  // The warnings or the notes: "a.png and 11 more: ...".
  std::vector<std::string> lines(bool warnings) const;
  // Writes both to standard error, at most 20 of each.
  void print() const;

 private:
  struct Images {
    std::string first;
    std::uint64_t count = 0;
  };

  std::vector<PictureRemark> general_;
  std::map<PictureRemark, Images> of_images_;
};

}  // namespace frag::trainer
