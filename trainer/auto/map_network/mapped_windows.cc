// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/map_network/mapped_windows.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>
#include <utility>

#include "trainer/auto/plan/rules.h"
#include "trainer/nn/models/unet_shape.h"

namespace frag::trainer {
namespace {

double pixels_of_images(const Network& network, double of_input) {
  return of_input * static_cast<double>(network.card().shrink * network.card().shrink);
}

}  // namespace

std::vector<Window> windows_for(const Network& network, std::vector<Window> all, double pixels) {
  return some_windows(std::move(all), pixels_of_images(network, pixels));
}

void map_windows(Network& network, const LabelledImages& images, const std::vector<Window>& windows,
                 const TilesWanted& wanted, const char* phase, const MapVisitor& visit) {
  std::map<std::uint32_t, std::vector<std::size_t>> tiles;
  for (const Window& window : windows) tiles[window.source].push_back(window.tile);
  images.for_each(sources_of(windows), nullptr, phase, [&](const Picture& picture) {
    const std::vector<std::size_t>& numbers = tiles.at(picture.source.value());
    std::vector<MappedTile> made(numbers.size());
    map_tiles(network, *picture.pixels, numbers, wanted, [&](MappedTile& tile) {
      tile.probabilities = std::vector<float>();
      made[static_cast<std::size_t>(std::ranges::lower_bound(numbers, tile.number) -
                                    numbers.begin())] = std::move(tile);
    });
    visit(picture, made);
  });
}

std::vector<double> mapped_areas(Network& network, const LabelledImages& images,
                                 const std::vector<Window>& windows) {
  std::vector<double> areas(network.card().classes.size());
  std::mutex mutex;
  map_windows(network, images, windows_for(network, windows, kMostDescribedPixels), {}, "measure",
              [&](const Picture&, const std::vector<MappedTile>& made) {
                const std::lock_guard lock(mutex);
                for (const MappedTile& tile : made) {
                  for (const char one : tile.classes.packed())
                    ++areas[static_cast<std::uint8_t>(one)];
                }
              });
  return areas;
}

std::optional<PixelFamiliarity> familiarity_of(Network& network, const LabelledImages& images,
                                               std::vector<Window> windows, std::uint64_t seed) {
  constexpr double kFinerBlocks = 16;  // its many features need more examples than filters do
  windows = windows_for(network, std::move(windows), kMostDescribedPixels);
  const std::int64_t shrink = network.card().shrink;
  const std::int64_t block =
      std::min(kLargestBlock,
               shrink * block_for(pixels_in(windows) / pixels_of_images(network, kFinerBlocks)));
  std::map<std::uint32_t, std::vector<DescribedBlock>> blocks;
  const std::vector<std::uint32_t> sources = sources_of(windows);
  for (const std::uint32_t source : sources) blocks[source];
  map_windows(network, images, windows, {.block = block}, "describe",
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
