// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/objects/object_test.h"

#include <optional>
#include <utility>

#include "trainer/auto/objects/threshold_choice.h"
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

  ThresholdScore score(const ObjectThresholds& thresholds) const {
    const ObjectCounts counts =
        match_objects(labelled_, objects_within(found(thresholds), labels_)).counts;
    return {counts.precision(), static_cast<double>(counts.labelled.size()),
            static_cast<double>(counts.found.size())};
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

}  // namespace

TestedObjects test_objects(std::vector<HeldOutFold> folds, const LabelledImages& images) {
  const ModelCard& card = folds.front().network.card();
  const std::vector<std::uint32_t> sources = sources_of(folds);
  const std::vector<std::uint32_t>& groups = images.data().groups;
  ThresholdScores scores;
  for (const std::uint32_t source : sources) scores[source];
  for (auto& [network, windows] : folds) {
    map_windows(network, images, windows, {}, "choose",
                [&](const Picture& picture, const auto& tiles) {
                  const MappedObjects mapped(card, images, picture, tiles);
                  for (const ObjectThresholds& one : candidates_of(network))
                    scores.at(picture.source.value()).push_back(mapped.score(one));
                });
  }
  ImageTests tests(images, sources, card.classes);
  for (auto& [network, windows] : folds) {
    map_windows(
        network, images, windows, {}, "judge", [&](const Picture& picture, const auto& tiles) {
          const std::uint32_t source = picture.source.value();
          const std::size_t fair = best_thresholds(scores, groups, groups[source]);
          MappedObjects(card, images, picture, tiles)
              .add_to(tests.of(source).front(), picture, tiles, candidates_of(network)[fair]);
          tests.complete(source);
        });
  }
  const std::vector<ObjectThresholds> candidates = candidates_of(folds.front().network);
  TestedObjects made{candidates[best_thresholds(scores, groups, std::nullopt)],
                     std::move(tests).joined([&](std::uint32_t source, auto own, PixelTest& all) {
                       own.front().move_to(all, images.coverage_of(source));
                     })};
  made.test.set_target(card.target);
  return made;
}

}  // namespace frag::trainer
