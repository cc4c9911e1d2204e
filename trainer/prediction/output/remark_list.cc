// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/remark_list.h"

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"

namespace frag::trainer {

void tell_remark(const PictureRemark& remark) {
  remark.warns ? tell_warning(remark.notice) : tell_note(remark.notice);
}

void RemarkList::add(const std::string& image, const PictureRemark& remark) {
  ++of_images_.try_emplace({remark.notice.text(), remark.warns}, Images{remark.notice, image})
        .first->second.count;
}

void RemarkList::tell() const {
  constexpr std::size_t kMostLines = 20;
  for (const bool warns : {false, true}) {
    std::size_t told = 0;
    for (const auto& [remark, images] : of_images_) {
      if (remark.second != warns) continue;
      const std::string more =
          images.count > 1 ? " and " + format_count(images.count - 1) + " more" : "";
      const Notice notice = images.notice.after(images.first + more + ": ");
      frag::tell({.kind = warns ? Event::Kind::warning : Event::Kind::note,
                  .text = notice.text(),
                  .is_detail = ++told > kMostLines,
                  .notice = notice});
    }
    if (told > kMostLines) {
      tell_status("there are " + count_of(told, warns ? "warning" : "note") +
                  " on single images; <json> lists all"_spelled);
    }
  }
}

}  // namespace frag::trainer
