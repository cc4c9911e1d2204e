// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/remarks.h"

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

Notice sentence(Remark remark, std::uint64_t count) {
  const std::string are = count == 1 ? " is " : " are ";
  switch (remark) {
    case Remark::companions:
      return count_of(count, "page") + are + "not used (thumbnails, masks, labels or overviews)";
    case Remark::other_pages:
      return count_of(count, "page") + are + "not used (the recipe chooses one page of each file)";
    case Remark::dark:
      return {"dark",
              count_of(count, "image") + are +
                  "nearly black, because 16-bit samples that use few grey levels were reduced to 8 "
                  "bits",
              {"give {}", {{"contrast", "stretch"}, {"bits", "16"}}}};
    case Remark::clipped:
      return {"clipped",
              count_of(count, "image") + are +
                  "partly white, because over 1 % of the samples reach the end of the range",
              {"if the camera was not saturated, give a wider {}", {{"range"}}}};
    case Remark::doubtful:
      return count_of(count, "file") + (count == 1 ? " has" : " have") +
             " extra bytes after the JPEG data, which can be a sign of damage; look at the pixels";
    case Remark::data_bar:
      return "the microscope's data bar is left out of " + count_of(count, "image");
    case Remark::unstated_bar:
      return {"data_bar",
              count_of(count, "image") + are +
                  "from a Zeiss or Hitachi SEM, which does not state the height of its data bar",
              {"if you see one, add {}", {{"crop", "bottom=ROWS"}}}};
    case Remark::unscanned:
      return "black areas of " + count_of(count, "image") +
             " count as not scanned, and so as background";
    case Remark::overruled:
      return "the table's mpp or the recipe's pixel_size overrules another pixel size in " +
             count_of(count, "image");
    case Remark::overruling:
      return "the table's mpp is not used for " + count_of(count, "image") +
             " with another pixel size, because an earlier version began this dataset; to use it, "
             "cut again with <force>"_spelled;
    case Remark::blank:
      return count_of(count, "page") + are + "not used, because nothing is painted in the mask";
    case Remark::unlike_imagej:
      return count_of(count, "image") + are + "not read as ImageJ would show or measure the levels";
    case Remark::misread:
      return count_of(count, "image") + are +
             "read wrongly (inverted, shifted or filled with black), because an earlier release "
             "began this dataset; cut or train again into a new folder";
    case Remark::converted:
      return count_of(count, "file") + are + "converted to OME-TIFF by Bio-Formats";
    case Remark::coloured:
      return "channels of " + count_of(count, "field") +
             " are files in colour; the brightest of red, green and blue is used";
  }
  return {};
}

}  // namespace

void Remarks::add(const Examination& examined) {
  for (const auto& [remark, count] : examined.remarks) {
    Found& found = found_[remark];
    if (found.count == 0) {
      const auto detail = examined.details.find(remark);
      found.first = examined.name;
      if (detail != examined.details.end()) found.first += " (" + detail->second + ")";
    }
    found.count += count;
  }
}

std::vector<Notice> Remarks::notes() const {
  std::vector<Notice> notes;
  for (const auto& [remark, found] : found_) {
    Notice& note = notes.emplace_back(sentence(remark, found.count));
    note.statement += "; the first file is " + found.first;
  }
  return notes;
}

}  // namespace frag
