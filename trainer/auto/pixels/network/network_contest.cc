// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/network_contest.h"

#include <algorithm>

#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

PixelCounts counts_without(const Trial& trial, std::optional<std::uint32_t> group) {
  PixelCounts sum(trial.classes.size());
  for (std::size_t i = 0; i < trial.size(); ++i) {
    if (trial.groups[i] != group) sum.add(trial.maps[i].counts);
  }
  return sum;
}

std::optional<NetworkContest::MeanIous> mean_ious(const PixelCounts& network,
                                                  const PixelCounts& classifier) {
  if (network.all() == 0 || classifier.all() == 0) return std::nullopt;
  return NetworkContest::MeanIous{network.mean_iou(), classifier.mean_iou()};
}

}  // namespace

PixelTest test_networks(std::vector<HeldOutFold> folds, const LabelledImages& images) {
  const std::vector<std::string>& classes = folds.front().network.card().classes;
  ImageTests tests(images, sources_of(folds), classes);
  const auto add = [&](const Picture& picture, const std::vector<MappedTile>& made) {
    const std::uint32_t source = picture.source.value();
    const PixelLabels labels = images.labels_of(source, extent_of(*picture.pixels), classes);
    for (const MappedTile& tile : made) {
      const Box box = labels.mask.box_of(tile.number);
      tests.of(source).front().add(*picture.pixels, box, labels.part(box), tile.classes);
    }
    tests.complete(source);
  };
  for (auto& [network, windows] : folds) map_windows(network, images, windows, {}, "judge", add);
  return std::move(tests).joined([&](std::uint32_t source, auto own, PixelTest& all) {
    own.front().move_to(all, images.coverage_of(source));
  });
}

NetworkContest::NetworkContest(const Trial& of_network, const Trial& of_classifier, double lead)
    : classes_(of_network.classes.size()), lead_(lead) {
  std::map<std::string, const TestedMap*> others;
  for (std::size_t i = 0; i < of_classifier.size(); ++i)
    others[of_classifier.names[i]] = &of_classifier.maps[i];
  for (std::size_t i = 0; i < of_network.size(); ++i) {
    if (const auto other = others.find(of_network.names[i]); other != others.end()) {
      pairs_.emplace(other->first, PairedMaps{of_network.groups[i], of_network.maps[i].counts,
                                              other->second->counts});
    }
  }
}

void NetworkContest::add_unpaired(Trial of_network, Trial of_classifier) {
  unpaired_.emplace(std::move(of_network), std::move(of_classifier));
}

std::optional<NetworkContest::MeanIous> NetworkContest::ious(
    std::optional<std::uint32_t> without) const {
  PixelCounts network(classes_), classifier(classes_);
  for (const auto& [name, pair] : pairs_) {
    if (pair.group == without) continue;
    network.add(pair.of_network);
    classifier.add(pair.of_classifier);
  }
  const std::optional<MeanIous> common = mean_ious(network, classifier);
  if (!unpaired_) return common;
  const std::optional<MeanIous> all = mean_ious(counts_without(unpaired_->first, without),
                                                counts_without(unpaired_->second, without));
  if (!common || !all) return common ? common : all;
  return MeanIous{(common->network + all->network) / 2, (common->classifier + all->classifier) / 2};
}

bool NetworkContest::classifier_stays(std::optional<std::uint32_t> without) const {
  const std::optional<MeanIous> both = ious(without);
  return both && both->classifier > both->network + lead_;
}

std::vector<std::string> NetworkContest::make_fair(Trial& trial) const {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < trial.size(); ++i) {
    const auto pair = pairs_.find(trial.names[i]);
    if (pair == pairs_.end() || !classifier_stays(trial.groups[i])) continue;
    TestedMap& map = trial.maps[i];
    // The classifier may have mapped only a part, which stands for all but tells no area fractions.
    const PixelCounts& other = pair->second.of_classifier;
    const double part = std::min(1.0, other.all() / map.counts.all());
    map.counts = PixelCounts(classes_);  // the sizes had no part in the choice, so they stay
    map.coverage *= part;
    for (std::size_t label = 0; label < classes_; ++label) {
      for (std::size_t c = 0; c < classes_; ++c)
        map.counts.add(label, c, other.at(label, c) / part);
    }
    names.push_back(pair->first);
  }
  return names;
}

}  // namespace frag::trainer
