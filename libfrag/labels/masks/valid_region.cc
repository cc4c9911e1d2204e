// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/valid_region.h"

#include <algorithm>
#include <functional>

#include "frag/error.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/masks/mask_file.h"

namespace frag {

Annotations outlines_of_region(const std::filesystem::path& file,
                               const std::optional<StackSlice>& slice) {
  if (!std::filesystem::is_regular_file(file))
    throw Error(Errc::bad_input, "the file of its region, " + file.string() + ", does not exist");
  Annotations outlines = read_annotations(file);
  if (outlines.odd > 0)
    throw Error(Errc::bad_input, file.string() + ": " + outlines.first_odd + "; draw it again");
  std::vector<Region>& all = outlines.regions;
  std::ranges::move(outlines.unknown, std::back_inserter(all));
  outlines.unclassified = 0;
  if (std::ranges::adjacent_find(all, std::not_equal_to(), &Region::plane) != all.end())
    std::erase_if(all, [&](const Region& one) { return !slice || !slice->has(one.plane); });
  for (Region& one : all) {
    one.plane = {};
    if (without_case(one.class_name.substr(0, one.class_name.find(':'))) != "ignore*")
      one.class_name = kInsideRegion;
  }
  if (std::ranges::count(all, kInsideRegion, &Region::class_name) == 0)
    throw Error(Errc::bad_input,
                file.string() +
                    " has no annotation with an area for it; draw one around the region (Ignore* "
                    "only cuts out, and detections and TMA cores do not count)");
  outlines.unknown.clear();
  return outlines;
}

LabelImage region_in_mask(const std::filesystem::path& file, MaskedPage page,
                          const Placement& placement) {
  LabelRule rule;
  rule.values[kInsideRegion] = mask_value(1);
  page.class_masks = {file};  // so that any paint has that value
  MaskFile mask(file, page, rule);
  LabelImage region(placement.width, placement.height);
  const std::int64_t edge = std::max(placement.width, placement.height);
  mask.read(mask_grid(placement, mask.width(), mask.height(), edge), &region);
  return region;
}

}  // namespace frag
