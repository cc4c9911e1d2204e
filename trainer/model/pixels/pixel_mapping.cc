// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/pixel_mapping.h"

#include <algorithm>
#include <map>
#include <numeric>

#include "libfrag/base/option_names.h"
#include "libfrag/base/scattered.h"
#include "trainer/model/parts/uniform_area.h"
#include "trainer/model/pixels/class_looks.h"
#include "trainer/model/pixels/even_tiles.h"
#include "trainer/model/pixels/pixel_parcels.h"

namespace frag::trainer {
namespace {

// So many tiles tell whether a slide is unfamiliar as well as all of them do.
constexpr std::uint64_t kMostJudgedTiles = 256;

// A part should take seconds, but small ones would compute many fragments of the patches twice.
std::size_t tiles_along_part(const PixelClassifier& classifier) {
  if (classifier.network) return tiles_per_region(classifier.card);
  if (!classifier.patches) return 2;
  return classifier.patches->factor == 1 ? 3 : 4;
}

// `rows` are several of the size of `sums`.
template <class Number>
void add_rows(const std::vector<Number>& rows, std::vector<double>& sums) {
  for (std::size_t i = 0; i < rows.size(); ++i) sums[i % sums.size()] += rows[i];
}

std::vector<float> divided(const std::vector<double>& sums, double count) {
  std::vector<float> means(sums.size());
  std::ranges::transform(sums, means.begin(),
                         [count](double sum) { return static_cast<float>(sum / count); });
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

}  // namespace

void require_views(const PixelClassifier& classifier, int views) {
  if (views == 1 || (classifier.network && (views == 2 || views == 8))) return;
  throw Error(Errc::usage,
              classifier.network
                  ? "a network of pixels takes 1, 2 or 8 for <views>"_spelled
                  : "this classifier of pixels is no network; leave out <views>"_spelled);
}

PixelMapping::PixelMapping(PixelClassifier& classifier, const DecodedSource& pixels,
                           PixelsWanted wanted, MapScope scope)
    : classifier_(classifier),
      pixels_(pixels),
      wanted_(wanted),
      scope_(scope),
      image_(extent_of(pixels)),
      map_{.labels =
               scope.region != nullptr ? *scope.region : LabelImage(image_.width, image_.height),
           .pixels = {},
           .mean_probabilities = std::vector<double>(classifier.card.classes.size())},
      block_sums_(2 * classifier.features()) {
  std::vector<BoxToMap> tiles;
  for (std::size_t tile = 0; tile < map_.labels.tiles(); ++tile) {
    const Box box = map_.labels.box_of(tile);
    if (scope.region == nullptr || scope.region->part(box).packed().find('\0') != std::string::npos)
      tiles.push_back({box});
  }
  for (const std::uint64_t i : scattered(tiles.size(), kMostJudgedTiles))
    tiles[i].block = classifier.familiarity ? classifier.familiarity->block : 0;
  const std::int64_t edge =
      LabelImage::kTile * static_cast<std::int64_t>(tiles_along_part(classifier));
  std::map<std::pair<std::int64_t, std::int64_t>, std::vector<BoxToMap>> squares;
  for (const BoxToMap& tile : tiles)
    squares[{tile.box.y / edge, tile.box.x / edge}].push_back(tile);
  for (auto& [place, own] : squares) parts_.push_back(std::move(own));
  if (task_of(classifier.card.target).has_depths)
    map_.depths = LabelImage::filled(image_.width, image_.height, 0);
  if (wanted.probabilities)
    map_.probabilities.resize(static_cast<std::size_t>(image_.width * image_.height) *
                              classifier.card.classes.size());
}

double PixelMapping::seconds_of(std::span<const BoxToMap> tiles) const {
  return area_of_box(box_of_all(tiles)) * scope_.seconds_of_pixel * wanted_.views;
}

// A perceptron can also share the tiles of one part, which suits an image of few, unequal ones.
bool PixelMapping::go_side_by_side() const {
  return classifier_.network || std::ssize(parts_) >= kEnoughSideBySide;
}

ComputedPart PixelMapping::compute(std::size_t part, Parcel* parcel) const {
  std::vector<BoxToMap> tiles = parts_[part];
  MapInput input = read_input(classifier_, pixels_, box_of_all(tiles));
  const bool may_pass =
      scope_.passes_over && image_.width * image_.height >= kLeastPixelsToPassOver;
  ComputedPart result =
      may_pass ? skip_uniform_tiles(classifier_, input, wanted_, tiles) : ComputedPart();
  if (tiles.empty()) return result;
  input = narrowed(classifier_, input, box_of_all(tiles));
  if (parcel == nullptr) {
    result.append(result_of_boxes(classifier_, input, tiles, wanted_));
  } else {
    *parcel = parcel_of_boxes(classifier_, std::move(input), tiles, wanted_.views);
    parcel->seconds = seconds_of(tiles);
  }
  return result;
}

void PixelMapping::take(std::size_t part, const ComputedPart& result) {
  const auto probabilities = result.get<float>("probabilities");
  std::span<const float> planes = probabilities;
  for (auto& [box, labels, depths] : tiles_of_result(result)) {
    Image classes = labels.part(box_within(box, box));
    if (scope_.region != nullptr) unlabel_outside(scope_.region->part(box), classes);
    const Box place = cells_under(box, LabelImage::kTile);
    const std::size_t tile = static_cast<std::size_t>(place.y) * map_.labels.tiles_per_row() +
                             static_cast<std::size_t>(place.x);
    map_.labels.set(tile, classes);
    if (map_.depths) map_.depths->set(tile, std::move(depths).value());
    taken_pixels_ += area_of_box(box);
    if (!wanted_.probabilities) continue;
    const std::size_t count =
        static_cast<std::size_t>(box.width * box.height) * classifier_.card.classes.size();
    interleave_planes(planes.first(count), box, image_.width, map_.probabilities);
    planes = planes.subspan(count);
  }
  passed_pixels_ += result.head.value("passed", 0.0);
  add_rows(result.get<double>("sums"), map_.mean_probabilities);
  if (wanted_.features) {
    const auto features = result.get<double>("features");
    feature_sums_.resize(features.size() / parts_[part].size());
    add_rows(features, feature_sums_);
  }
  for (const DescribedBlock& block : blocks_of_result(result, classifier_.features())) {
    blocks_.emplace_back(block, classifier_.familiarity.value());
    add_rows(block.whole.row, block_sums_);
  }
}

double PixelMapping::score_of_looks(const std::vector<float>& trained) const {
  constexpr std::uint64_t kMostViewedTiles = 32;
  std::vector<Box> boxes;
  for (const std::vector<BoxToMap>& part : parts_) {
    for (const BoxToMap& tile : part) boxes.push_back(tile.box);
  }
  ClassLooks looks;
  for (const std::uint64_t i : scattered(boxes.size(), kMostViewedTiles))
    looks.add(mirrored_part(pixels_, boxes[i]), map_.labels.part(boxes[i]));
  const std::size_t classes = classifier_.card.classes.size();
  return distance_of_looks(looks.table(classes), trained, classes);
}

PixelMap PixelMapping::finish() && {
  const PerLabel<std::uint64_t> areas = map_.labels.areas();
  map_.pixels.assign(areas.begin(), areas.begin() + std::ssize(classifier_.card.classes));
  map_.unfamiliar = score_of_blocks(
      blocks_,
      static_cast<std::uint8_t>(std::ranges::max_element(map_.pixels) - map_.pixels.begin()));
  const std::optional<PixelFamiliarity>& familiar = classifier_.familiarity;
  if (map_.unfamiliar && familiar && familiar->of_means) {
    const std::vector<float> mean = divided(block_sums_, static_cast<double>(blocks_.size()));
    map_.unfamiliar = std::max(*map_.unfamiliar, familiar->score_of_mean(mean, blocks_.size()));
  }
  if (map_.unfamiliar > 1 && familiar && !familiar->looks.empty())
    map_.unfamiliar = std::min(*map_.unfamiliar, score_of_looks(familiar->looks));
  for (double& sum : map_.mean_probabilities) sum /= taken_pixels_;
  map_.mean_features = divided(feature_sums_, taken_pixels_);
  return std::move(map_);
}

PixelMap map_pixels(PixelClassifier& classifier, const DecodedSource& pixels, PixelsWanted wanted) {
  PixelMapping mapping(classifier, pixels, wanted);
  take_parts(mapping, [&](std::size_t part) { return mapping.compute(part, nullptr); });
  return std::move(mapping).finish();
}

}  // namespace frag::trainer
