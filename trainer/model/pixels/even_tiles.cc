// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/even_tiles.h"

#include <algorithm>
#include <optional>

#include "trainer/model/parts/uniform_area.h"
#include "trainer/model/pixels/pixel_parcels.h"
#include "trainer/prediction/objects/separation.h"

namespace frag::trainer {
namespace {

// In pixels of the input. An even tile must also be even this far around it.
constexpr std::int64_t kSpeck = UniformArea::kEdgeOfSpeck;

// To look at more specks in a tile would save too little of its time.
std::size_t most_specks(const PixelClassifier& classifier) {
  return classifier.network ? 32 : classifier.patches ? 1 : 4;
}

struct EvenTile {
  BoxToMap tile;
  std::vector<UniformArea::Spot> specks;
  std::optional<MappedSample> patch{};  // around those specks that have another class
};

class EvenTiles {
 public:
  EvenTiles(PixelClassifier& classifier, const MapInput& input, const PixelsWanted& wanted)
      : classifier_(classifier), input_(input), wanted_(wanted) {}

  ComputedPart pass_over(std::vector<BoxToMap>& tiles) {
    UniformArea area(classifier_.card, kSpeck);
    std::vector<EvenTile> even;
    std::vector<BoxToMap> others;
    for (const BoxToMap& tile : tiles) {
      const Box around = common_part(
          square_at(classifier_, common_part(widened(tile.box, kSpeck * shrink_), known_), kSpeck),
          known_);
      auto specks =
          area.add(0, input_.pixels, cells_under(box_within(around, input_.known), shrink_),
                   most_specks(classifier_));
      specks ? even.push_back({tile, std::move(*specks)}) : others.push_back(tile);
    }
    // A network computes all that lies between the other tiles anyway.
    if (classifier_.network && !others.empty() && box_of_all(others) == box_of_all(tiles))
      return {};
    for (const UniformArea::Spot& spot : area.samples()) {
      if (!is_ground(samples_.emplace_back(sample_at(spot, 2 * kSpeck)))) return {};
    }
    if (!samples_.empty() && !samples_.front().depths.empty() &&
        classes_of_objects(classifier_.card)[static_cast<std::uint8_t>(ground())])
      return {};  // the inside of an object needs its depths
    ComputedPart result;
    for (std::size_t i = 0; i < even.size(); ++i)
      look_at_specks(even[i]) ? add(even[i], samples_[i % samples_.size()], result)
                              : others.push_back(even[i].tile);
    tiles = std::move(others);
    return result;
  }

 private:
  char ground() const { return static_cast<char>(*samples_.front().classes.row(0)); }

  Box square_of(const UniformArea::Spot& spot, std::int64_t edge) const {
    const Box point{input_.known.x + spot.x * shrink_, input_.known.y + spot.y * shrink_, 1, 1};
    return common_part(square_at(classifier_, point, edge), known_);
  }

  MappedSample sample_at(const UniformArea::Spot& spot, std::int64_t edge) const {
    return map_sample(classifier_, input_, square_of(spot, edge), wanted_, edge / 2);
  }

  // A network is slow on a tiny input, so it sees the specks below each other, each with a margin.
  MappedRegion map_together(Network& network, const std::vector<UniformArea::Spot>& specks) const {
    const Image& all = input_.pixels;
    const Box extent{0, 0, all.width(), all.height()};
    const MapInput shrunk{all.clone(), extent, extent};
    std::string strip;
    for (const UniformArea::Spot& one : specks)
      strip +=
          mirrored_part(PixelWindow(shrunk), widened({one.x, one.y, kSpeck, kSpeck}, kSpeck / 2))
              .packed();
    const Box box{0, 0, 2 * kSpeck, 2 * kSpeck * std::ssize(specks)},
        known = pixels_of_cells(box, shrink_);
    return {network,
            {Image::from_packed(strip, box.width, box.height, all.channels(), all.bits()), known,
             known},
            wanted_.views};
  }

  bool is_ground(const MappedSample& one) const {
    const std::vector<double> sums = sums_of_planes(one.probabilities, one.box, one.box);
    return one.classes.packed().find_first_not_of(ground()) == std::string::npos &&
           sums[static_cast<std::uint8_t>(ground())] >= kSureOfEven * area_of_box(one.box);
  }

  // False if the tile must be computed. Only a network is much faster on a small patch.
  bool look_at_specks(EvenTile& even) const {
    constexpr double kLargestPatch = 0.4;
    if (!classifier_.network || even.specks.empty())
      return std::ranges::all_of(even.specks, [this](const UniformArea::Spot& one) {
        return is_ground(sample_at(one, kSpeck));
      });
    const MappedRegion strip = map_together(*classifier_.network, even.specks);
    std::optional<Box> patch;
    std::int64_t top = kSpeck / 2;
    for (const UniformArea::Spot& speck : even.specks) {
      const Box place = pixels_of_cells({kSpeck / 2, top, kSpeck, kSpeck}, shrink_);
      top += 2 * kSpeck;
      if (is_ground({strip.tile(place, 0, false), place})) continue;
      const Box reached =
          common_part(widened(square_of(speck, kSpeck), kMarginOfNetwork * shrink_), even.tile.box);
      patch = box_around(patch.value_or(reached), reached);
      if (wanted_.probabilities || area_of_box(*patch) > kLargestPatch * area_of_box(even.tile.box))
        return false;
    }
    if (patch) even.patch = map_sample(classifier_, input_, *patch, wanted_, kSpeck);
    return true;
  }

  // Outside its patch, the tile is like the sample.
  void add(const EvenTile& even, const MappedSample& sample, ComputedPart& result) const {
    const auto& [box, block] = even.tile;
    const auto pixels = static_cast<std::size_t>(box.width * box.height);
    const double passed = area_of_box(box) - (even.patch ? area_of_box(even.patch->box) : 0);
    MappedTile made{
        .classes = Image::from_packed(std::string(pixels, ground()), box.width, box.height, 1),
        .feature_sums = sample.feature_sums};
    if (!sample.depths.empty()) made.depths = Image(box.width, box.height, 1);
    std::vector<double> sums = sums_of_planes(sample.probabilities, sample.box, sample.box);
    for (const double sum : sums) {
      if (wanted_.probabilities)
        made.probabilities.insert(made.probabilities.end(), pixels,
                                  static_cast<float>(sum / area_of_box(sample.box)));
    }
    for (std::vector<double>* list : {&sums, &made.feature_sums}) {
      for (double& sum : *list) sum *= passed / area_of_box(sample.box);
    }
    if (const std::optional<MappedSample>& patch = even.patch) {
      const Box place = box_within(patch->box, box);
      for (Image MappedTile::*plane : {&MappedTile::classes, &MappedTile::depths}) {
        const Image& own = (*patch).*plane;
        for (std::int64_t y = 0; y < own.height(); ++y)
          std::copy_n(own.row(y), place.width, (made.*plane).row(place.y + y) + place.x);
      }
      std::ranges::transform(sums, sums_of_planes(patch->probabilities, place, place), sums.begin(),
                             std::plus());
      std::ranges::transform(made.feature_sums, patch->feature_sums, made.feature_sums.begin(),
                             std::plus());
    }
    if (block > 0 && !sample.blocks.empty())
      made.blocks.assign(pixels / static_cast<std::size_t>(block * block), sample.blocks.front());
    add_tile(result, box, made, sums);
    result.head["passed"] = result.head.value("passed", 0.0) + passed;
  }

  PixelClassifier& classifier_;
  const MapInput& input_;
  const PixelsWanted& wanted_;
  const std::int64_t shrink_ = shrink_of(classifier_);
  const Box known_ = common_part(input_.known, input_.image);
  std::vector<MappedSample> samples_;
};

}  // namespace

ComputedPart skip_uniform_tiles(PixelClassifier& classifier, const MapInput& input,
                                const PixelsWanted& wanted, std::vector<BoxToMap>& tiles) {
  return EvenTiles(classifier, input, wanted).pass_over(tiles);
}

}  // namespace frag::trainer
