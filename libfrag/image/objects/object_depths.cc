// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/object_depths.h"

#include <opencv2/imgproc.hpp>

#include <algorithm>
#include <map>
#include <vector>

namespace frag {
namespace {

// The codes of the depths in the box of one object, with a rim of one pixel within the image.
struct DepthsInBox {
  DepthsInBox(const ObjectMap& objects, const MapObject& one)
      : box(common_part(widened(one.box, 1), {0, 0, objects.width(), objects.height()})) {
    std::vector<std::uint32_t> numbers = objects.numbers_in(box);
    const cv::Mat all(static_cast<int>(box.height), static_cast<int>(box.width), CV_32S,
                      numbers.data());
    cv::Mat distances;
    cv::distanceTransform(all == one.number, distances, cv::DIST_L2, cv::DIST_MASK_PRECISE);
    double largest = 0;
    cv::minMaxLoc(distances, nullptr, &largest);
    distances.convertTo(codes, CV_8U, (kDepthCodes - 1) / largest);
  }

  Box box;
  cv::Mat codes;
};

}  // namespace

LabelImage with_depths(LabelImage mask, const ObjectMap& objects) {
  PerLabel<std::uint8_t> codes;
  codes.fill(kUnlabelled);
  for (std::size_t c = 0; c < kMostClassesOfObjects; ++c)
    codes[c] = static_cast<std::uint8_t>(c * kDepthCodes);
  mask.renumber(codes);
  const ObjectMap pieces = objects.pieces();  // each needs a summit, from which it can be found
  for (std::size_t tile = 0; tile < mask.tiles(); ++tile) {
    const Box box = mask.box_of(tile);
    std::map<std::uint32_t, DepthsInBox> depths;
    Image coded;
    pieces.for_each_run(box, [&](const ObjectRun& run) {
      if (coded.empty()) coded = mask.part(box);
      const DepthsInBox& own =
          depths.try_emplace(run.object, pieces, pieces.objects()[run.object]).first->second;
      const std::uint8_t* const row = own.codes.ptr(static_cast<int>(run.y - own.box.y));
      for (std::int64_t x = run.begin; x < run.end; ++x)
        coded.row(run.y - box.y)[x - box.x] |= row[x - own.box.x];
    });
    if (!coded.empty()) mask.set(tile, coded);
  }
  return mask;
}

}  // namespace frag
