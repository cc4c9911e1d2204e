// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/mapped_windows.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <mutex>
#include <utility>

#include "trainer/auto/pixels/familiar_images.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/model/pixels/class_looks.h"
#include "trainer/nn/models/unet_shape.h"
#include "trainer/prediction/planes.h"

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
  if (windows.empty()) return;  // to for_each(), an empty list means all sources
  std::map<std::uint32_t, std::vector<std::size_t>> tiles;
  for (const Window& window : windows) tiles[window.source].push_back(window.tile);
  images.for_each(sources_of(windows), nullptr, phase,
                  [&](const Picture& picture, const LabelledImages::Advance& advance) {
                    const std::vector<std::size_t>& numbers = tiles.at(picture.source.value());
                    std::vector<MappedTile> made(numbers.size());
                    map_tiles(network, *picture.pixels, numbers, wanted, [&](MappedTile& tile) {
                      advance(1 / static_cast<double>(numbers.size()));
                      tile.probabilities = std::vector<float>();
                      made[static_cast<std::size_t>(std::ranges::lower_bound(numbers, tile.number) -
                                                    numbers.begin())] = std::move(tile);
                    });
                    visit(picture, made);
                  });
}

std::vector<std::uint32_t> sources_of(const std::vector<HeldOutFold>& folds) {
  std::vector<std::uint32_t> all;
  for (const HeldOutFold& fold : folds)
    std::ranges::copy(sources_of(fold.windows), std::back_inserter(all));
  std::ranges::sort(all);
  return all;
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
                                               std::vector<Window> windows, bool minds_gamma,
                                               std::uint64_t seed) {
  constexpr double kFinerBlocks = 16;  // its many features need more examples than filters do
  windows = windows_for(network, std::move(windows), kMostDescribedPixels);
  const std::int64_t shrink = network.card().shrink;
  const std::int64_t block =
      std::min(kLargestBlock,
               shrink * block_for(pixels_in(windows) / pixels_of_images(network, kFinerBlocks)));
  BlocksBySource blocks;
  const std::vector<std::uint32_t> sources = sources_of(windows);
  std::map<std::uint32_t, ClassLooks> looks;
  for (const std::uint32_t source : sources) {
    blocks[source];
    looks[source];
  }
  map_windows(network, images, windows, {.block = block}, "describe",
              [&](const Picture& picture, const std::vector<MappedTile>& made) {
                const std::uint32_t source = picture.source.value();
                const Box image = extent_of(*picture.pixels);
                const LabelImage tiles(image.width, image.height);
                for (const MappedTile& tile : made) {
                  std::ranges::copy(tile.blocks, std::back_inserter(blocks.at(source)));
                  looks.at(source).add(mirrored_part(*picture.pixels, tiles.box_of(tile.number)),
                                       tile.classes);
                }
              });
  ClassLooks of_all;
  for (const auto& [source, own] : looks) of_all.add(own);
  const auto describe = [&](const DecodedSource& pixels) {
    std::vector<DescribedBlock> own;
    map_tiles(network, pixels, std::array<std::size_t, 1>{0}, {.block = block},
              [&](MappedTile& tile) { own = std::move(tile.blocks); });
    return own;
  };
  return learn_familiarity({.images = images,
                            .windows = windows,
                            .blocks = std::move(blocks),
                            .features = models::kUnetFeatures,
                            .block = block,
                            .looks = of_all.table(network.card().classes.size()),
                            .describe = describe,
                            .changed_windows = 24 * static_cast<std::uint64_t>(shrink),
                            .minds_gamma = minds_gamma,
                            .seed = seed});
}

}  // namespace frag::trainer
