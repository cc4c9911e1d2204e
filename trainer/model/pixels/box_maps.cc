// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/box_maps.h"

#include <algorithm>
#include <opencv2/imgproc.hpp>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/image/part.h"
#include "trainer/model/pixels/filter_scales.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {
namespace {

void map_by_perceptron(PixelClassifier& classifier, const MapInput& input,
                       std::span<const BoxToMap> boxes, bool with_features,
                       const std::function<void(MappedTile&)>& visit) {
  const PixelWindow pixels(input);
  std::vector<Box> known;
  for (const BoxToMap& one : boxes)
    known.push_back(box_to_classify(one.box, input.image, classifier.smoothing));
  std::vector<PatchMap> patches;
  if (classifier.patches)
    patches.emplace_back(*classifier.patches, input.image)
        .prepare(classifier.encoder.value(), pixels, known);
  const bool has_parts = classifier.familiarity && classifier.familiarity->of_parts;
  side_by_side(boxes.size(), [&](std::size_t i) {
    const auto& [box, block] = boxes[i];
    const std::vector<float> features =
        pixel_features(classifier.filters, patches, pixels, known[i]);
    MappedTile made{i};
    made.classes = classes_in(box, classifier.head.probabilities(features), known[i],
                              classifier.smoothing, &made.probabilities);
    if (with_features) made.feature_sums = sums_of_planes(features, known[i], box);
    if (block > 0)
      made.blocks = describe_blocks(classifier.features(), features, known[i], box, input.image,
                                    block, has_parts ? &made.classes : nullptr);
    visit(made);
  });
}

}  // namespace

Box box_to_classify(const Box& box, const Box& image, double smoothing) {
  return common_part(widened(box, smoothing_radius(smoothing)), image);
}

std::vector<float> pixel_features(const FilterBank& filters, std::span<const PatchMap> maps,
                                  const PixelWindow& pixels, const Box& box) {
  throw_if_stopped();
  const auto count = static_cast<std::size_t>(box.width * box.height);
  std::size_t features = filters.features();
  for (const PatchMap& map : maps) features += map.features();
  std::vector<float> planes(features * count);
  std::span<float> rest = planes;
  const auto take = [&](std::size_t some) {
    return std::exchange(rest, rest.subspan(some * count)).first(some * count);
  };
  filters.apply(pixels, box, take(filters.features()));
  for (const PatchMap& map : maps) map.apply(box, take(map.features()));
  return planes;
}

Image classes_in(const Box& box, std::span<const float> probabilities, const Box& known,
                 double smoothing, std::vector<float>* smoothed) {
  const auto count = static_cast<std::size_t>(known.width * known.height);
  const int size = 2 * smoothing_radius(smoothing) + 1;
  std::vector<float> planes;
  for (std::size_t c = 0; c * count < probabilities.size(); ++c) {
    const cv::Mat all =
        cv::Mat(static_cast<int>(known.height), static_cast<int>(known.width), CV_32F,
                const_cast<float*>(&probabilities[c * count]));  // NOLINT: only read
    cv::Mat own;
    cv::GaussianBlur(
        all(cv::Rect(static_cast<int>(box.x - known.x), static_cast<int>(box.y - known.y),
                     static_cast<int>(box.width), static_cast<int>(box.height))),
        own, {size, size}, smoothing);
    planes.insert(planes.end(), own.ptr<float>(), own.ptr<float>() + own.total());
  }
  Image classes = most_probable_classes(planes, box);
  if (smoothed != nullptr) *smoothed = std::move(planes);
  return classes;
}

std::int64_t shrink_of(const PixelClassifier& classifier) {
  return classifier.network ? classifier.card.shrink : 1;
}

double seconds_of_pixel(const PixelClassifier& classifier) {
  constexpr double kOfNetwork = 1.1e-6, kOfFilters = 2.5e-6, kOverlapOfFragments = 2;
  const auto square = [](std::int64_t edge) { return static_cast<double>(edge * edge); };
  if (classifier.network)
    return (classifier.card.half_turn ? 2 : 1) * kOfNetwork / square(classifier.card.shrink);
  if (!classifier.patches) return kOfFilters;
  const Network& encoder = classifier.encoder.value();
  const auto operations = static_cast<double>(encoder.operations(encoder.input_near(kPatchTile)));
  return kOfFilters + kOverlapOfFragments * seconds_of_operations(operations) /
                          square(kPatchTile * classifier.patches->factor);
}

Box box_to_read(const PixelClassifier& classifier, const Box& box, const Box& image,
                std::int64_t margin) {
  if (classifier.network) return box_for_network(classifier.card, box, image, margin);
  // A pixel lies between cells of patches, and each of these may be at the end of a fragment.
  const std::int64_t of_patches =
      classifier.patches ? (kPatchTile + kPatchTile / kPatchGrid) * classifier.patches->factor : 0;
  const std::int64_t reach = std::max(kFilterMargin + kOctaveSteps.back(), of_patches);
  return common_part(widened(box_to_classify(box, image, classifier.smoothing), reach), image);
}

MapInput read_input(const PixelClassifier& classifier, const DecodedSource& pixels,
                    const Box& box) {
  if (classifier.network) return input_of_network(classifier.card, pixels, box);
  const Box image = extent_of(pixels),
            known = box_to_read(classifier, widened(box, kMarginOfNetwork), image);
  return {mirrored_part(pixels, known), known, image};
}

MapInput narrowed(const PixelClassifier& classifier, const MapInput& input, const Box& box,
                  std::int64_t margin) {
  const Box known = common_part(box_to_read(classifier, box, input.image, margin), input.known);
  return {part_of(input.pixels, cells_under(box_within(known, input.known), shrink_of(classifier))),
          known, input.image};
}

Box box_of_all(std::span<const BoxToMap> tiles) {
  Box all = tiles.front().box;
  for (const BoxToMap& tile : tiles) all = box_around(all, tile.box);
  return all;
}

void map_boxes(PixelClassifier& classifier, const MapInput& input, std::span<const BoxToMap> boxes,
               const PixelsWanted& wanted, const std::function<void(MappedTile&)>& visit) {
  if (!classifier.network)
    return map_by_perceptron(classifier, input, boxes, wanted.features, visit);
  const MappedRegion region(*classifier.network, input, wanted.views);
  for (std::size_t i = 0; i < boxes.size(); ++i) {
    MappedTile made = region.tile(boxes[i].box, boxes[i].block, wanted.features);
    made.number = i;
    visit(made);
  }
}

Box square_at(const PixelClassifier& classifier, const Box& point, std::int64_t edge) {
  edge *= shrink_of(classifier);
  return pixels_of_cells(cells_under(point, edge), edge);
}

MappedSample map_sample(PixelClassifier& classifier, const MapInput& input, const Box& box,
                        const PixelsWanted& wanted, std::int64_t margin) {
  const BoxToMap one{box, classifier.familiarity ? std::max(box.width, box.height) : 0};
  MappedSample made;
  map_boxes(classifier, narrowed(classifier, input, one.box, margin), {&one, 1}, wanted,
            [&](MappedTile& tile) {
              made = {std::move(tile), one.box};
            });
  return made;
}

}  // namespace frag::trainer
