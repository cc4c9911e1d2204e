// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/map_network/network_contest.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "trainer/auto/plan/rules.h"
#include "trainer/model/pixels/network_tiles.h"
#include "trainer/model/pixels/planes.h"

namespace frag::trainer {
namespace {

using TilesBySource = std::map<std::uint32_t, std::set<std::size_t>>;

TilesBySource tiles_by_source(const std::vector<Window>& windows) {
  TilesBySource tiles;
  for (const Window& window : windows) tiles[window.source].insert(window.tile);
  return tiles;
}

double pixels_of_images(const Network& network, double of_input) {
  return of_input * static_cast<double>(network.card().shrink * network.card().shrink);
}

// Calls `visit` for the tiles of each source in ascending order, so that no thread changes a
// result.
void map_sources(Network& network, const LabelledImages& images, const TilesBySource& tiles,
                 const TilesWanted& wanted, const char* phase,
                 const std::function<void(const Picture&, const std::vector<MappedTile>&)>& visit) {
  std::vector<std::uint32_t> sources;
  sources.reserve(tiles.size());
  for (const auto& entry : tiles) sources.push_back(entry.first);
  images.for_each(sources, nullptr, phase, [&](const Picture& picture) {
    const std::set<std::size_t>& own = tiles.at(picture.source.value());
    const std::vector<std::size_t> numbers(own.begin(), own.end());
    std::vector<MappedTile> made(numbers.size());
    map_tiles(network, *picture.pixels, numbers, wanted, [&](MappedTile& tile) {
      tile.probabilities = std::vector<float>();
      made[static_cast<std::size_t>(std::ranges::lower_bound(numbers, tile.number) -
                                    numbers.begin())] = std::move(tile);
    });
    visit(picture, made);
  });
}

// What both models made of the same pixels of an image.
struct PairedMaps {
  std::uint32_t group = 0;
  PixelCounts of_network;
  const TestedMap* of_classifier = nullptr;
};

std::optional<NetworkContest::MeanIous> paired_ious(const std::map<std::string, PairedMaps>& pairs,
                                                    std::optional<std::uint32_t> without) {
  PixelCounts network(pairs.begin()->second.of_network.classes()), classifier = network;
  for (const auto& [name, pair] : pairs) {
    if (pair.of_classifier == nullptr || pair.group == without) continue;
    network.add(pair.of_network);
    classifier.add(pair.of_classifier->counts);
  }
  if (classifier.all() == 0) return std::nullopt;
  return NetworkContest::MeanIous{network.mean_iou(), classifier.mean_iou()};
}

bool favour_classifier(const std::optional<NetworkContest::MeanIous>& ious) {
  return ious && ious->classifier > ious->network + kIouToStay;
}

}  // namespace

bool NetworkContest::classifier_stays() const {
  return favour_classifier(ious);
}

NetworkContest test_network(Network& network, const LabelledImages& images,
                            const std::vector<Window>& held, const PixelsLearned& before) {
  const std::vector<std::string>& classes = network.card().classes;
  const SourceTable& table = images.catalog().sources();
  const std::vector<Window> some = some_windows(held, pixels_of_images(network, kMostTestedPixels));
  TilesBySource tiles = tiles_by_source(some), compared = tiles_by_source(before.windows);
  const TilesBySource of_held = tiles_by_source(held);
  for (const auto& [source, all] : of_held) {
    const std::set<std::size_t>& own = compared[source];
    if (!own.empty()) tiles[source].insert(own.begin(), own.end());
  }

  std::map<std::uint32_t, ImageTest> tests;
  std::map<std::string, PairedMaps> pairs;
  for (const auto& [source, own] : tiles) {
    const std::string name(table.name(source));
    const std::uint32_t group = images.data().groups[source];
    tests.try_emplace(source, name, group, classes.size(), is_example(tests.size(), tiles.size()));
    pairs.try_emplace(name, PairedMaps{group, PixelCounts(classes.size())});
  }
  WorstImage worst;
  map_sources(network, images, tiles, {}, "judge",
              [&](const Picture& picture, const std::vector<MappedTile>& made) {
                const std::uint32_t source = picture.source.value();
                const PixelLabels labels =
                    images.labels_of(source, extent_of(*picture.pixels), classes);
                for (const MappedTile& tile : made) {
                  const Box box = labels.mask.box_of(tile.number);
                  const PixelCounts counts =
                      tests.at(source).add(*picture.pixels, box, labels.part(box), tile.classes);
                  if (compared.at(source).contains(tile.number))
                    pairs.at(std::string(table.name(source))).of_network.add(counts);
                }
                worst.consider({&tests.at(source), 1});
              });

  const Trial& earlier = before.test.trial;
  for (std::size_t i = 0; i < earlier.size(); ++i) {
    if (const auto found = pairs.find(earlier.names[i]); found != pairs.end())
      found->second.of_classifier = &earlier.maps[i];
  }
  NetworkContest contest{PixelTest(classes), pixels_in(some) / pixels_in(held),
                         paired_ious(pairs, {})};
  for (auto& [source, test] : tests) test.move_to(contest.test, images.coverage_of(source));
  show_worst_first(contest.test);
  Trial& trial = contest.test.trial;
  for (std::size_t i = 0; i < trial.size(); ++i) {
    const TestedMap* other = pairs.at(trial.names[i]).of_classifier;
    if (other == nullptr || !favour_classifier(paired_ious(pairs, trial.groups[i]))) continue;
    const double part = other->counts.all() / trial.maps[i].counts.all();
    trial.maps[i] = *other;
    trial.maps[i].coverage *= part;  // a sample of its windows tells no area fractions
    contest.with_classifier.push_back(trial.names[i]);
  }
  return contest;
}

std::optional<PixelFamiliarity> familiarity_of(Network& network, const LabelledImages& images,
                                               std::vector<Window> windows, std::uint64_t seed) {
  constexpr double kFinerBlocks = 16;  // its many features need more examples than filters do
  windows = some_windows(std::move(windows), pixels_of_images(network, kMostDescribedPixels));
  const std::int64_t shrink = network.card().shrink;
  const std::int64_t block =
      std::min(kLargestBlock,
               shrink * block_for(pixels_in(windows) / pixels_of_images(network, kFinerBlocks)));
  const TilesBySource tiles = tiles_by_source(windows);
  std::map<std::uint32_t, std::vector<DescribedBlock>> blocks;
  std::vector<std::uint32_t> sources;
  for (const auto& entry : tiles) blocks[sources.emplace_back(entry.first)];
  map_sources(network, images, tiles, {.block = block}, "describe",
              [&](const Picture& picture, const std::vector<MappedTile>& made) {
                for (const MappedTile& tile : made)
                  std::ranges::copy(tile.blocks,
                                    std::back_inserter(blocks.at(picture.source.value())));
              });
  const std::vector<std::uint32_t> folds = images.folds_of(sources, seed);
  std::vector<FoldOfBlocks> all;
  all.reserve(sources.size());
  for (const std::uint32_t source : sources) all.push_back({blocks.at(source), folds[all.size()]});
  std::optional<PixelFamiliarity> made = fit_pixel_familiarity(all, models::kUnetFeatures, block);
  if (made) fit_means(*made, all);
  return made;
}

}  // namespace frag::trainer
