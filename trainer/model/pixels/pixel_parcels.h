// SPDX-License-Identifier: Apache-2.0
//
// The orders that ask workers for tiles of a map, and their answers (python/worker/protocol.md).
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/image/label_image.h"
#include "trainer/model/pixels/box_maps.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {

// Appends `tile` to `result`. `sums` are its summed probabilities per class; `tile` may omit them.
void add_tile(ComputedPart& result, const Box& box, const MappedTile& tile,
              const std::vector<double>& sums);

struct TileOfResult {
  Box box;
  LabelImage classes;
  std::optional<LabelImage> depths{};
};
// These decode the tiles and the blocks of a result. Errc::bad_input if it is malformed.
std::vector<TileOfResult> tiles_of_result(const ComputedPart& result);
std::vector<DescribedBlock> blocks_of_result(const ComputedPart& result, std::size_t features);

// Maps `boxes` by map_boxes(), and returns them encoded in one result.
ComputedPart result_of_boxes(PixelClassifier& classifier, const MapInput& input,
                             std::span<const BoxToMap> boxes, const PixelsWanted& wanted);
// Returns the order and the pixels with which a worker computes result_of_boxes().
Parcel parcel_of_boxes(const PixelClassifier& classifier, MapInput input,
                       std::span<const BoxToMap> boxes, int views);

class PixelParcels final : public ParcelModel {
 public:
  // `classifier` must outlive this object. Pip workers can compute its maps only if `views` is 1.
  explicit PixelParcels(PixelClassifier& classifier, int views = 1)
      : classifier_(classifier), views_(views) {}

  std::string weights() const override { return classifier_.weights(); }
  Json calls() override;
  bool is_shared() const override { return true; }
  ComputedPart answer(const Json& order, const Image& pixels) override;
  void require_whole(const Json& order, const ComputedPart& answer) const override;
  std::string fault_of(const Json& order, const Image& pixels, const ComputedPart& answer,
                       std::uint64_t choice) override;

 private:
  MapInput input_of(const Json& order, const Image& pixels) const;

  PixelClassifier& classifier_;
  const int views_;
};

}  // namespace frag::trainer
