// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/pixel_parcels.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

#include "libfrag/base/fields.h"
#include "libfrag/base/text.h"
#include "libfrag/image/objects/watershed.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kNumbersOfTile = 5;  // its box, and the bytes of its runs
// A row of "blocks" begins with this or the class that is left out, and with its cells.
constexpr float kWholeBlock = -1;
constexpr std::size_t kBeforeFeatures = 2;

void require_of_map(bool holds, const char* what) {
  if (!holds) throw Error(Errc::bad_input, std::string("a part of a map has wrong ") + what);
}

Json json_of_box(const Box& box) {
  return {box.x, box.y, box.width, box.height};
}

Box box_in(const Json& json, const char* key) {
  const auto numbers = json_get<std::array<std::int64_t, 4>>(json, key, "a parcel");
  const auto [x, y, width, height] = numbers;
  require_of_map(
      std::min({x, y}) >= 0 && std::min(width, height) > 0 && std::ranges::max(numbers) <= kMaxEdge,
      "boxes");
  return {x, y, width, height};
}

std::vector<BoxToMap> boxes_in(const Json& order) {
  std::vector<BoxToMap> boxes;
  for (const Json& tile : json_get<std::vector<Json>>(order, "tiles", "a parcel")) {
    const Box box = box_in(tile, "box");
    const std::int64_t block = Fields(tile, "a parcel").integer("block", 0, kLargestBlock);
    require_of_map(std::max(box.width, box.height) <= LabelImage::kTile &&
                       (block == 0 || block >= kLeastBlock),
                   "boxes");
    boxes.push_back({box, block});
  }
  require_of_map(!boxes.empty(), "boxes");
  return boxes;
}

PixelsWanted wanted_in(const Json& order) {
  return {.views = static_cast<int>(Fields(order, "a parcel").integer("views", 1, 8))};
}

}  // namespace

void add_tile(ComputedPart& result, const Box& box, const MappedTile& tile,
              const std::vector<double>& sums) {
  const auto runs_of = [&box](const Image& numbers) {
    LabelImage labels(box.width, box.height);
    labels.set(0, numbers);
    return labels.bytes();
  };
  const std::string runs = runs_of(tile.classes);
  result.blobs["runs"] += runs;
  if (!tile.depths.empty()) result.blobs["depths"] += runs_of(tile.depths);
  result.append<std::int64_t>("tiles", {box.x, box.y, box.width, box.height, std::ssize(runs)});
  result.append("sums", sums);
  result.append("features", tile.feature_sums);
  result.append("probabilities", tile.probabilities);
  for (const DescribedBlock& block : tile.blocks) {
    const auto add = [&](float kind, const BlockPart& part) {
      result.append<float>("blocks", {kind, part.row.empty() ? 0 : static_cast<float>(part.cells)});
      result.append("blocks", part.row);
    };
    add(kWholeBlock, block.whole);
    for (const auto& [number, part] : block.without) add(number, part);
  }
}

std::vector<TileOfResult> tiles_of_result(const ComputedPart& result) {
  const auto numbers = result.get<std::int64_t>("tiles");
  require_of_map(numbers.size() % kNumbersOfTile == 0 && result.blobs.contains("runs"), "tiles");
  std::string_view runs = result.blobs.at("runs");
  const bool has_depths = result.blobs.contains("depths");
  std::string_view depths = has_depths ? result.blobs.at("depths") : std::string_view();
  std::vector<TileOfResult> tiles;
  for (std::size_t i = 0; i < numbers.size(); i += kNumbersOfTile) {
    const Box box{numbers[i], numbers[i + 1], numbers[i + 2], numbers[i + 3]};
    const auto bytes = static_cast<std::size_t>(numbers[i + 4]);
    require_of_map(bytes <= runs.size() && std::min(box.width, box.height) > 0 &&
                       std::max(box.width, box.height) <= LabelImage::kTile,
                   "tiles");
    tiles.push_back({box, LabelImage::from_bytes(runs.substr(0, bytes), box.width, box.height)});
    runs.remove_prefix(bytes);
    if (has_depths) tiles.back().depths = LabelImage::take_from(depths, box.width, box.height);
  }
  return tiles;
}

std::vector<DescribedBlock> blocks_of_result(const ComputedPart& result, std::size_t features) {
  const auto numbers = result.get<float>("blocks");
  require_of_map(std::ranges::all_of(numbers, [](float one) { return std::isfinite(one); }),
                 "blocks");
  std::vector<DescribedBlock> blocks;
  for (std::span<const float> rest = numbers; !rest.empty();) {
    require_of_map(rest.size() >= kBeforeFeatures, "blocks");
    const float kind = rest[0], cells = rest[1];
    const std::size_t width = cells > 0 ? 2 * features : 0;
    require_of_map(rest.size() >= kBeforeFeatures + width && cells >= 0 &&
                       std::max(kind, cells) < kUnlabelled &&
                       (kind == kWholeBlock ? cells > 0 : kind >= 0 && !blocks.empty()),
                   "blocks");
    const std::span row = rest.subspan(kBeforeFeatures, width);
    BlockPart& part = kind == kWholeBlock ? blocks.emplace_back().whole
                                          : blocks.back().without[static_cast<std::uint8_t>(kind)];
    part = {{row.begin(), row.end()}, static_cast<int>(cells)};
    rest = rest.subspan(kBeforeFeatures + width);
  }
  return blocks;
}

ComputedPart result_of_boxes(PixelClassifier& classifier, const MapInput& input,
                             std::span<const BoxToMap> boxes, const PixelsWanted& wanted) {
  std::vector<ComputedPart> of_tiles(boxes.size());
  map_boxes(classifier, input, boxes, wanted, [&](MappedTile& tile) {
    const Box& box = boxes[tile.number].box;
    const std::vector<double> sums = sums_of_planes(tile.probabilities, box, box);
    if (!wanted.probabilities) tile.probabilities.clear();
    add_tile(of_tiles[tile.number], box, tile, sums);
  });
  ComputedPart result{.fragments = std::ssize(boxes)};
  for (const ComputedPart& one : of_tiles) result.append(one);
  return result;
}

// A map that changes its class more often than at every fourth pixel of the input is too large, and
// stays with the owner.
Parcel parcel_of_boxes(const PixelClassifier& classifier, MapInput input,
                       std::span<const BoxToMap> boxes, int views) {
  constexpr std::int64_t kBytesOfTile = 16'384, kMostRowsOfBlock = 5;
  const std::int64_t of_block =
      std::min(kMostRowsOfBlock, 1 + std::ssize(classifier.card.classes)) *
      static_cast<std::int64_t>((kBeforeFeatures + 2 * classifier.features()) * sizeof(float));
  const std::int64_t of_depth = task_of(classifier.card.target).has_depths ? 4 : 0;  // a run each
  Parcel parcel{
      {{"image", json_of_box(input.image)}, {"known", json_of_box(input.known)}, {"views", views}},
      std::move(input.pixels)};
  for (const auto& [box, block] : boxes) {
    parcel.order["tiles"].push_back({{"box", json_of_box(box)}, {"block", block}});
    const std::int64_t blocks = block > 0 ? (box.width / block + 1) * (box.height / block + 1) : 0;
    parcel.result_bytes +=
        static_cast<std::uint64_t>(kBytesOfTile + box.width * box.height / shrink_of(classifier) +
                                   blocks * of_block + box.width * box.height * of_depth);
  }
  return parcel;
}

Json PixelParcels::calls() {
  return classifier_.network && views_ == 1 && classifier_.packed_in == Precision::full
             ? classifier_.network->calls_for_maps()
             : Json();
}

MapInput PixelParcels::input_of(const Json& order, const Image& pixels) const {
  const Box image = box_in(order, "image"), known = box_in(order, "known");
  const Box all = box_of_all(boxes_in(order));
  require_of_map(image.x + image.y == 0 && box_around(all, image) == image &&
                     known == box_to_read(classifier_, all, image),
                 "boxes");
  const std::int64_t shrink = shrink_of(classifier_);
  require_of_map(pixels.width() * shrink == known.width && pixels.height() * shrink == known.height,
                 "pixels");
  return {classifier_.network ? in_samples(pixels, shape_of(classifier_.card)) : pixels.clone(),
          known, image};
}

ComputedPart PixelParcels::answer(const Json& order, const Image& pixels) {
  return result_of_boxes(classifier_, input_of(order, pixels), boxes_in(order), wanted_in(order));
}

void PixelParcels::require_whole(const Json& order, const ComputedPart& answer) const {
  constexpr double kRounding = 0.01;
  const std::vector<TileOfResult> tiles = tiles_of_result(answer);
  const std::ptrdiff_t classes = std::ssize(classifier_.card.classes);
  const auto sums = answer.get<double>("sums");
  require_of_map(
      std::ranges::equal(tiles, boxes_in(order), {}, &TileOfResult::box, &BoxToMap::box) &&
          std::ssize(sums) == std::ssize(tiles) * classes,
      "tiles");
  auto own = sums.begin();
  for (const auto& [box, labels, depths] : tiles) {
    require_of_map(depths.has_value() == task_of(classifier_.card.target).has_depths, "depths");
    const PerLabel<std::uint64_t> areas = labels.areas();
    require_of_map(std::reduce(areas.begin() + classes, areas.end()) == 0, "classes");
    require_of_map(
        std::abs(std::reduce(own, own + classes) / static_cast<double>(box.width * box.height) -
                 1) < kRounding,
        "probabilities");
    own += classes;
  }
  const bool needs_blocks = std::ranges::any_of(boxes_in(order), [](const BoxToMap& one) {
    return one.block > 0 && std::min(one.box.width, one.box.height) >= one.block;
  });
  require_of_map(blocks_of_result(answer, classifier_.features()).empty()
                     ? !needs_blocks
                     : classifier_.familiarity.has_value(),
                 "blocks");
}

// Rounding and the smaller surroundings only change a class that was close.
std::string PixelParcels::fault_of(const Json& order, const Image& pixels,
                                   const ComputedPart& answer, std::uint64_t choice) {
  const bool is_full = classifier_.packed_in == Precision::full;
  const double close = is_full ? 0.2 : 0.6, most_wrong = is_full ? 0.01 : 0.1;
  const auto pick = [&choice](std::int64_t count) {
    const auto end = static_cast<std::uint64_t>(count);
    return static_cast<std::int64_t>(std::exchange(choice, choice / end) % end);
  };
  const std::vector<TileOfResult> tiles = tiles_of_result(answer);
  const auto& [box, labels, depths] = *std::next(tiles.begin(), pick(std::ssize(tiles)));
  const Box point{box.x + pick(box.width), box.y + pick(box.height), 1, 1};
  const MappedSample own =
      map_sample(classifier_, input_of(order, pixels),
                 common_part(square_at(classifier_, point, kMarginOfNetwork), box),
                 wanted_in(order), kMarginOfNetwork);
  const std::string right = own.classes.packed(),
                    said = labels.part(box_within(own.box, box)).packed();
  const std::string depth = depths ? depths->part(box_within(own.box, box)).packed() : "",
                    right_depth = depths ? own.depths.packed() : "";
  double wrong = 0;
  for (std::size_t i = 0; i < said.size(); ++i) {
    const auto probability = [&](char one) {
      return own.probabilities[static_cast<std::uint8_t>(one) * said.size() + i];
    };
    if (probability(right[i]) - probability(said[i]) > close ||
        (depths && std::abs(depth[i] - right_depth[i]) > close * kFullDepth))
      wrong += 1 / static_cast<double>(said.size());
  }
  if (wrong <= most_wrong) return {};
  return "in a square that its owner has mapped again, " + format_fixed(100 * wrong, 0) +
         " % of the pixels clearly have another class" + (depths ? " or depth" : "");
}

}  // namespace frag::trainer
