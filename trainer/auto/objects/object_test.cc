// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/objects/object_test.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "trainer/auto/plan/rules.h"
#include "trainer/prediction/objects/separation.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

// The windows of one image, as the network has mapped them.
class MappedObjects {
 public:
  MappedObjects(const ModelCard& card, const LabelledImages& images, const Picture& picture,
                const std::vector<MappedTile>& tiles)
      : card_(card),
        truth_(images.labels_of(picture.source.value(), extent_of(*picture.pixels), card.classes)),
        classes_(LabelImage::filled(truth_.image.width, truth_.image.height, kUnlabelled)),
        labels_(classes_),
        depths_(LabelImage::filled(truth_.image.width, truth_.image.height, 0)) {
    for (const MappedTile& tile : tiles) {
      classes_.set(tile.number, tile.classes);
      depths_.set(tile.number, tile.depths);
      labels_.set(tile.number, truth_.part(labels_.box_of(tile.number)));
    }
    labelled_ = objects_within(images.objects_of(*picture.source, truth_), labels_);
  }

  // Absent without any object.
  std::optional<double> precision(const ObjectThresholds& thresholds) const {
    const ObjectCounts counts =
        match_objects(labelled_, objects_within(found(thresholds), labels_)).counts;
    return counts.empty() ? std::nullopt : std::optional(counts.precision());
  }

  void add_to(ImageTest& test, const Picture& picture, const std::vector<MappedTile>& tiles,
              const ObjectThresholds& thresholds) const {
    for (const MappedTile& tile : tiles) {
      const Box box = labels_.box_of(tile.number);
      test.add(*picture.pixels, box, labels_.part(box), tile.classes);
    }
    test.add_objects(*picture.pixels, labelled_, found(thresholds));
  }

 private:
  ObjectMap found(const ObjectThresholds& thresholds) const {
    return separate_objects(classes_, {classes_of_objects(card_), &depths_, thresholds.least_depth,
                                       thresholds.prominence, thresholds.least_area})
        .objects;
  }

  const ModelCard& card_;
  const PixelLabels truth_;
  LabelImage classes_, labels_, depths_;
  ObjectMap labelled_;
};

// The usual ones come first.
std::vector<ObjectThresholds> candidates_of(const Network& network) {
  const ObjectThresholds& usual = network.card().objects;
  std::vector all{usual};
  for (const double depth : {0.2, 0.4, 0.55, 0.7}) {
    for (const double prominence : {0.04, 0.08, 0.15, 0.25}) {
      const ObjectThresholds one{depth, prominence, usual.least_area};
      if (one != usual) all.push_back(one);
    }
  }
  return all;
}

// By source, for each candidate.
using Precisions = std::map<std::uint32_t, std::vector<std::optional<double>>>;

// Another than the first must gain twice the standard error over the groups, since what suits a few
// specimens that the network has not seen need not suit the others.
std::size_t best_candidate(const Precisions& all, const std::vector<std::uint32_t>& groups,
                           std::optional<std::uint32_t> without) {
  std::size_t best = 0;
  double most = kPrecisionToChange;
  for (std::size_t i = 1; i < all.begin()->second.size(); ++i) {
    std::map<std::uint32_t, std::pair<double, double>> of_groups;  // the gains, and the images
    double gain = 0, images = 0, squares = 0;
    for (const auto& [source, own] : all) {
      if (groups[source] == without) continue;
      const double more = own[i].value_or(1) - own[0].value_or(1);
      auto& [sum, count] = of_groups[groups[source]];
      std::tie(sum, count, gain, images) =
          std::tuple(sum + more, count + 1, gain + more, images + 1);
    }
    if (of_groups.size() < kTestedGroups) return 0;
    gain /= images;
    for (const auto& [group, own] : of_groups)
      squares += std::pow(own.first - gain * own.second, 2);
    const auto count = static_cast<double>(of_groups.size());
    const double error = std::sqrt(squares * count / (count - 1)) / images;
    if (gain > std::max(most, 2 * error)) std::tie(best, most) = std::pair(i, gain);
  }
  return best;
}

}  // namespace

TestedObjects test_objects(std::vector<HeldOutFold> folds, const LabelledImages& images) {
  const ModelCard& card = folds.front().network.card();
  const std::vector<std::uint32_t> sources = sources_of(folds);
  const std::vector<std::uint32_t>& groups = images.data().groups;
  Precisions precisions;
  for (const std::uint32_t source : sources) precisions[source];
  for (auto& [network, windows] : folds) {
    map_windows(network, images, windows, {}, "choose",
                [&](const Picture& picture, const auto& tiles) {
                  const MappedObjects mapped(card, images, picture, tiles);
                  for (const ObjectThresholds& one : candidates_of(network))
                    precisions.at(picture.source.value()).push_back(mapped.precision(one));
                });
  }
  ImageTests tests(images, sources, card.classes);
  for (auto& [network, windows] : folds) {
    map_windows(
        network, images, windows, {}, "judge", [&](const Picture& picture, const auto& tiles) {
          const std::uint32_t source = picture.source.value();
          const std::size_t fair = best_candidate(precisions, groups, groups[source]);
          MappedObjects(card, images, picture, tiles)
              .add_to(tests.of(source).front(), picture, tiles, candidates_of(network)[fair]);
          tests.complete(source);
        });
  }
  const std::vector<ObjectThresholds> candidates = candidates_of(folds.front().network);
  TestedObjects made{candidates[best_candidate(precisions, groups, std::nullopt)],
                     std::move(tests).joined([&](std::uint32_t source, auto own, PixelTest& all) {
                       own.front().move_to(all, images.coverage_of(source));
                     })};
  made.test.set_target(card.target);
  return made;
}

}  // namespace frag::trainer
