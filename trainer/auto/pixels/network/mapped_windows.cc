// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/mapped_windows.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <map>
#include <mutex>
#include <utility>

#include "libfrag/base/scattered.h"
#include "libfrag/image/resize.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/model/pixels/class_looks.h"
#include "trainer/model/pixels/planes.h"
#include "trainer/nn/models/unet_shape.h"

namespace frag::trainer {
namespace {

double pixels_of_images(const Network& network, double of_input) {
  return of_input * static_cast<double>(network.card().shrink * network.card().shrink);
}

using BlocksBySource = std::map<std::uint32_t, std::vector<DescribedBlock>>;

// At most one tile, which shows the window's place at that magnification.
Image magnified(const DecodedSource& pixels, const Box& window, double factor) {
  const Box image = extent_of(pixels);
  const auto times = [](std::int64_t length, double by) {
    return std::max<std::int64_t>(1, std::llround(static_cast<double>(length) * by));
  };
  const std::int64_t edge = times(LabelImage::kTile, 1 / factor);
  const std::int64_t width = std::min(edge, image.width), height = std::min(edge, image.height);
  const Box box{
      std::clamp<std::int64_t>(window.x + (window.width - width) / 2, 0, image.width - width),
      std::clamp<std::int64_t>(window.y + (window.height - height) / 2, 0, image.height - height),
      width, height};
  return resize_area(mirrored_part(pixels, box), times(width, factor), times(height, factor));
}

BlocksBySource magnified_blocks(Network& network, const LabelledImages& images,
                                const std::vector<Window>& windows, std::int64_t block,
                                double factor) {
  constexpr std::uint64_t kWindows = 24;  // only the mean of their blocks is needed
  std::vector<Window> some;
  BlocksBySource blocks;
  for (const std::uint64_t i :
       scattered(windows.size(), kWindows * static_cast<std::uint64_t>(network.card().shrink)))
    blocks[some.emplace_back(windows[i]).source];
  images.for_each(sources_of(some), nullptr, "describe", [&](const Picture& picture) {
    for (const Window& window : some) {
      if (window.source != picture.source) continue;
      map_tiles(network, {magnified(*picture.pixels, window.box, factor), {}},
                std::array<std::size_t, 1>{0}, {.block = block}, [&](MappedTile& tile) {
                  std::ranges::move(tile.blocks, std::back_inserter(blocks.at(window.source)));
                });
    }
  });
  return blocks;
}

}  // namespace

std::vector<Window> windows_for(const Network& network, std::vector<Window> all, double pixels) {
  return some_windows(std::move(all), pixels_of_images(network, pixels));
}

void map_windows(Network& network, const LabelledImages& images, const std::vector<Window>& windows,
                 const TilesWanted& wanted, const char* phase, const MapVisitor& visit) {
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
  const std::vector<std::uint32_t> folds = images.folds_of(sources, seed);
  const auto in_folds = [&](const BlocksBySource& some) {
    std::vector<FoldOfBlocks> list;
    for (std::size_t i = 0; i < sources.size(); ++i) {
      if (some.contains(sources[i])) list.push_back({some.at(sources[i]), folds[i]});
    }
    return list;
  };
  const std::vector<FoldOfBlocks> all = in_folds(blocks);
  std::optional<PixelFamiliarity> made = fit_pixel_familiarity(all, models::kUnetFeatures, block);
  if (!made) return made;
  ClassLooks of_all;
  for (const auto& [source, own] : looks) of_all.add(own);
  made->looks = of_all.table(network.card().classes.size());
  fit_means(*made, all);
  for (const double factor : {0.5, 2.0})
    fit_scale(*made, all, in_folds(magnified_blocks(network, images, windows, block, factor)));
  return made;
}

}  // namespace frag::trainer
