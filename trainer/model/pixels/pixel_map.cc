// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/pixel_map.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <opencv2/imgproc.hpp>
#include <utility>

#include "libfrag/base/option_names.h"
#include "libfrag/base/stop.h"
#include "libfrag/image/mat.h"
#include "trainer/model/pixels/filter_scales.h"
#include "trainer/model/pixels/network_tiles.h"
#include "trainer/model/pixels/planes.h"

namespace frag::trainer {
namespace {

std::vector<double> mean_of_sums(const std::vector<std::vector<double>>& of_tiles,
                                 const Box& image) {
  std::vector<double> means(of_tiles.front().size());
  for (const std::vector<double>& sums : of_tiles) {
    for (std::size_t i = 0; i < means.size(); ++i)
      means[i] += sums[i] / static_cast<double>(image.width * image.height);
  }
  return means;
}

// Copies the planes of `box` to their place in an image with all planes of a pixel side by side.
void interleave_planes(std::span<const float> planes, const Box& box, std::int64_t width,
                       std::span<float> image) {
  const std::int64_t count = std::ssize(planes) / (box.width * box.height);
  const float* from = planes.data();
  for (std::int64_t plane = 0; plane < count; ++plane) {
    for (std::int64_t y = box.y; y < box.y + box.height; ++y) {
      float* row = image.data() + (y * width + box.x) * count + plane;
      for (std::int64_t x = 0; x < box.width; ++x) row[x * count] = *from++;
    }
  }
}

// Narrow images need several rows of tiles to keep the threads busy. A network takes whole rows of
// its regions.
std::size_t tiles_of_part(const PixelClassifier& classifier, const LabelImage& labels) {
  const std::size_t row = labels.tiles_per_row(),
                    least = 8 * static_cast<std::size_t>(compute_threads());
  if (!classifier.network) return std::max(row, least);
  const std::size_t band = row * tiles_per_region(classifier.card);
  return (least + band - 1) / band * band;
}

}  // namespace

Box box_to_classify(const Box& box, const Box& image, double smoothing) {
  return common_part(widened(box, smoothing_radius(smoothing)), image);
}

std::vector<float> pixel_features(const FilterBank& filters, std::span<const PatchMap> maps,
                                  const DecodedSource& pixels, const Box& box) {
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

void require_views(const PixelClassifier& classifier, int views) {
  if (views == 1 || (classifier.network && (views == 2 || views == 8))) return;
  throw Error(Errc::usage,
              classifier.network
                  ? "a network of pixels takes 1, 2 or 8 for " + spelled("--views")
                  : "this classifier of pixels is no network; leave out " + spelled("--views"));
}

PixelMapping::PixelMapping(PixelClassifier& classifier, const DecodedSource& pixels,
                           PixelsWanted wanted)
    : classifier_(classifier),
      pixels_(pixels),
      wanted_(wanted),
      image_(extent_of(pixels)),
      map_{LabelImage(image_.width, image_.height),
           std::vector<std::uint64_t>(classifier.card.classes.size())},
      tiles_of_part_(tiles_of_part(classifier, map_.labels)),
      probability_sums_(map_.labels.tiles()),
      feature_sums_(map_.labels.tiles()),
      block_sums_(map_.labels.tiles()) {
  if (classifier.patches) patches_.emplace_back(*classifier.patches, image_);
  if (wanted.probabilities)
    map_.probabilities.resize(static_cast<std::size_t>(image_.width * image_.height) *
                              map_.pixels.size());
}

MappedTile PixelMapping::by_perceptron(std::size_t tile, const Box& known) const {
  const Box box = map_.labels.box_of(tile);
  const std::vector<float> features = pixel_features(classifier_.filters, patches_, pixels_, known);
  MappedTile made{tile};
  made.classes = classes_in(box, classifier_.head.probabilities(features), known,
                            classifier_.smoothing, &made.probabilities);
  if (wanted_.features) made.feature_sums = sums_of_planes(features, known, box);
  if (const std::optional<PixelFamiliarity>& familiar = classifier_.familiarity) {
    made.blocks = describe_blocks(classifier_.features(), features, known, box, image_,
                                  familiar->block, familiar->of_parts ? &made.classes : nullptr);
  }
  return made;
}

void PixelMapping::record(const MappedTile& tile, const Done& done) {
  const Box box = map_.labels.box_of(tile.number);
  probability_sums_[tile.number] = sums_of_planes(tile.probabilities, box, box);
  feature_sums_[tile.number] = tile.feature_sums;
  if (wanted_.probabilities)
    interleave_planes(tile.probabilities, box, image_.width, map_.probabilities);
  map_.labels.set(tile.number, tile.classes);
  std::vector<JudgedBlock> own;
  own.reserve(tile.blocks.size());
  std::vector<double>& sums = block_sums_[tile.number];
  sums.resize(2 * classifier_.features());
  for (const DescribedBlock& block : tile.blocks) {
    own.emplace_back(block, classifier_.familiarity.value());
    std::ranges::transform(sums, block.whole.row, sums.begin(), std::plus());
  }

  const std::lock_guard lock(counting_);
  blocks_.insert(blocks_.end(), own.begin(), own.end());
  for (std::int64_t y = 0; y < box.height; ++y) {
    const std::uint8_t* row = tile.classes.row(y);
    for (std::int64_t x = 0; x < box.width; ++x) ++map_.pixels[row[x]];
  }
  done(static_cast<std::uint64_t>(box.width * box.height));
}

void PixelMapping::compute(std::size_t part, const Done& done) {
  const std::size_t first = part * tiles_of_part_;
  std::vector<std::size_t> tiles(std::min(tiles_of_part_, map_.labels.tiles() - first));
  std::iota(tiles.begin(), tiles.end(), first);
  if (classifier_.network) {
    const TilesWanted wanted{wanted_.views,
                             classifier_.familiarity ? classifier_.familiarity->block : 0,
                             wanted_.features};
    return map_tiles(*classifier_.network, pixels_, tiles, wanted,
                     [&](const MappedTile& tile) { record(tile, done); });
  }
  std::vector<Box> known;
  known.reserve(tiles.size());
  for (const std::size_t tile : tiles)
    known.push_back(box_to_classify(map_.labels.box_of(tile), image_, classifier_.smoothing));
  for (PatchMap& one : patches_) one.prepare(classifier_.encoder.value(), pixels_, known);
  side_by_side(tiles.size(),
               [&](std::size_t i) { record(by_perceptron(tiles[i], known[i]), done); });
}

PixelMap PixelMapping::finish() && {
  map_.unfamiliar = score_of_blocks(
      blocks_,
      static_cast<std::uint8_t>(std::ranges::max_element(map_.pixels) - map_.pixels.begin()));
  const std::optional<PixelFamiliarity>& familiar = classifier_.familiarity;
  if (map_.unfamiliar && familiar && familiar->of_means) {
    const std::vector<double> mean = mean_of_sums(block_sums_, {0, 0, std::ssize(blocks_), 1});
    map_.unfamiliar = std::max(
        *map_.unfamiliar,
        familiar->score_of_mean(std::vector<float>(mean.begin(), mean.end()), blocks_.size()));
  }
  map_.mean_probabilities = mean_of_sums(probability_sums_, image_);
  for (const double mean : mean_of_sums(feature_sums_, image_))
    map_.mean_features.push_back(static_cast<float>(mean));
  return std::move(map_);
}

PixelMap map_pixels(PixelClassifier& classifier, const DecodedSource& pixels, PixelsWanted wanted) {
  PixelMapping mapping(classifier, pixels, wanted);
  for (std::size_t part = 0; part < mapping.parts(); ++part)
    mapping.compute(part, [](std::uint64_t) {});
  return std::move(mapping).finish();
}

}  // namespace frag::trainer
