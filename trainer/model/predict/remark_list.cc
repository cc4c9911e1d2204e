// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/predict/remark_list.h"

#include <algorithm>
#include <cstdio>

#include "libfrag/base/text.h"

namespace frag::trainer {

void RemarkList::add(const std::string& image, const PictureRemark& remark) {
  ++of_images_.try_emplace(remark, Images{.first = image}).first->second.count;
}

std::vector<std::string> RemarkList::lines(bool warnings) const {
  std::vector<std::string> all;
  for (const PictureRemark& remark : general_) {
    if (remark.warns == warnings) all.push_back(remark.text);
  }
  for (const auto& [remark, images] : of_images_) {
    if (remark.warns != warnings) continue;
    const std::string more =
        images.count > 1 ? " and " + format_count(images.count - 1) + " more" : "";
    all.push_back(images.first + more + ": " + remark.text);
  }
  return all;
}

void RemarkList::print() const {
  constexpr std::size_t kMostLines = 20;
  for (const bool warnings : {false, true}) {
    std::vector<std::string> shown = lines(warnings);
    if (const std::size_t all = shown.size(); all > kMostLines) {
      shown.resize(kMostLines);
      shown.back() = format_count(all - kMostLines + 1) + " more; --json lists all";
    }
    for (const std::string& line : shown)
      std::fprintf(stderr, "fragtrain: %s: %s\n", warnings ? "warning" : "note", line.c_str());
  }
}

}  // namespace frag::trainer
