// SPDX-License-Identifier: Apache-2.0
//
// Orders and answers for tiles of a map, as python/worker/protocol.md describes them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/image/label_image.h"
#include "trainer/model/pixels/box_maps.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {

// Adds a tile to a result. `sums` are those of its probabilities, which it need not have.
void add_tile(ComputedPart& result, const Box& box, const MappedTile& tile,
              const std::vector<double>& sums);

struct TileOfResult {
  Box box;
  LabelImage classes;
  std::optional<LabelImage> depths{};
};
// Both throw Errc::bad_input if the result is malformed.
std::vector<TileOfResult> tiles_of_result(const ComputedPart& result);
std::vector<DescribedBlock> blocks_of_result(const ComputedPart& result, std::size_t features);

// As map_boxes(), into one result.
ComputedPart result_of_boxes(PixelClassifier& classifier, const MapInput& input,
                             std::span<const BoxToMap> boxes, const PixelsWanted& wanted);
// For a worker to compute that.
Parcel parcel_of_boxes(const PixelClassifier& classifier, MapInput input,
                       std::span<const BoxToMap> boxes, int views);

class PixelParcels final : public ParcelModel {
 public:
  // It must outlive this. Pip workers compute only one of the `views`.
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
