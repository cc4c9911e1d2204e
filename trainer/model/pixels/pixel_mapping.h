// SPDX-License-Identifier: Apache-2.0
//
// Gives each pixel of an image its class, box by box.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "trainer/model/pixels/box_maps.h"
#include "trainer/model/pixels/pixel_classifier.h"
#include "trainer/prediction/image_parts.h"
#include "trainer/prediction/pixel_map.h"

namespace frag::trainer {

// Throws Errc::usage unless the classifier can average that many views: 1, or for a network 2 or 8.
void require_views(const PixelClassifier& classifier, int views);

struct MapScope {
  const LabelImage* region = nullptr;  // 0 for the pixels to map; null: all
  bool passes_over = false;            // whether to skip uniform tiles of a large image
  double seconds_of_pixel = 0;
};

// Maps one image in parts, each a square of tiles. side_by_side() may compute them, even in take().
class PixelMapping final : public ImageParts {
 public:
  // The classifier must be packed. It, the pixels and the scope's region must outlive the mapping.
  PixelMapping(PixelClassifier& classifier, const DecodedSource& pixels, PixelsWanted wanted,
               MapScope scope = {});

  std::size_t size() const override { return parts_.size(); }
  double seconds_of(std::size_t part) const override { return seconds_of(parts_[part]); }
  bool go_side_by_side() const override;
  ComputedPart compute(std::size_t part, Parcel* parcel) const override;
  void take(std::size_t part, const ComputedPart& result) override;
  double passed_over() const override { return passed_pixels_ / taken_pixels_; }
  // Returns the map after the last part. Its means and score cover all tiles that touch the region.
  PixelMap finish() &&;

 private:
  double seconds_of(std::span<const BoxToMap> tiles) const;
  double score_of_looks(const std::vector<float>& trained) const;

  PixelClassifier& classifier_;
  const DecodedSource& pixels_;
  const PixelsWanted wanted_;
  const MapScope scope_;
  const Box image_;
  std::vector<std::vector<BoxToMap>> parts_;
  PixelMap map_;
  double taken_pixels_ = 0, passed_pixels_ = 0;
  std::vector<double> feature_sums_, block_sums_;
  std::vector<JudgedBlock> blocks_;
};

// Maps a whole image in one call, without skipping uniform tiles. The classifier must be packed.
PixelMap map_pixels(PixelClassifier& classifier, const DecodedSource& pixels,
                    PixelsWanted wanted = {});

}  // namespace frag::trainer
