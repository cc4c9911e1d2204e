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

// Errc::usage unless the classifier can give the mean of that many views.
void require_views(const PixelClassifier& classifier, int views);

struct MapScope {
  const LabelImage* region = nullptr;  // 0 for the pixels to map; null: all
  bool passes_over = false;            // even tiles of a large image
  double seconds_of_pixel = 0;
};

// Each part is a square of tiles. side_by_side() may compute them, also while one is taken.
class PixelMapping final : public ImageParts {
 public:
  // All must outlive it, and the classifier is packed.
  PixelMapping(PixelClassifier& classifier, const DecodedSource& pixels, PixelsWanted wanted,
               MapScope scope = {});

  std::size_t size() const override { return parts_.size(); }
  double seconds_of(std::size_t part) const override { return seconds_of(parts_[part]); }
  bool go_side_by_side() const override;
  ComputedPart compute(std::size_t part, Parcel* parcel) const override;
  void take(std::size_t part, const ComputedPart& result) override;
  double passed_over() const override { return passed_pixels_ / taken_pixels_; }
  // After all parts. The means and the score are those of the tiles that touch the region.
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

// All parts at once, without passing over any.
PixelMap map_pixels(PixelClassifier& classifier, const DecodedSource& pixels,
                    PixelsWanted wanted = {});

}  // namespace frag::trainer
