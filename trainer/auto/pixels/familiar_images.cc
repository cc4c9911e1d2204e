// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/familiar_images.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>

#include "libfrag/base/scattered.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/resize.h"
#include "trainer/model/pixels/planes.h"

namespace frag::trainer {
namespace {

// Frequent mistakes that ruin a map, although each block still looks plausible.
struct ImageChange {
  double magnification = 1;
  bool exchanges_colours = false;  // red and blue, as in an array of OpenCV
};
constexpr std::array<ImageChange, 3> kImageChanges{{{0.5}, {2}, {1, true}}};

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

BlocksBySource changed_blocks(const FamiliarImages& known, const ImageChange& change) {
  std::vector<Window> some;
  BlocksBySource blocks;
  for (const std::uint64_t i : scattered(known.windows.size(), known.changed_windows))
    blocks[some.emplace_back(known.windows[i]).source];
  known.images.for_each(sources_of(some), nullptr, "describe", [&](const Picture& picture) {
    for (const Window& window : some) {
      if (window.source != picture.source) continue;
      Image seen = magnified(*picture.pixels, window.box, change.magnification);
      if (change.exchanges_colours) {
        if (seen.channels() != 3) return;
        seen = join_channels(
            std::array{channel_of(seen, 2), channel_of(seen, 1), channel_of(seen, 0)});
      }
      std::ranges::copy(known.describe({std::move(seen), {}}),
                        std::back_inserter(blocks.at(window.source)));
    }
  });
  return blocks;
}

}  // namespace

std::optional<PixelFamiliarity> learn_familiarity(const FamiliarImages& known) {
  const std::vector<std::uint32_t> sources = sources_of(known.windows);
  const std::vector<std::uint32_t> folds = known.images.folds_of(sources, known.seed);
  const auto in_folds = [&](const BlocksBySource& some) {
    std::vector<FoldOfBlocks> list;
    for (std::size_t i = 0; i < sources.size(); ++i) {
      if (some.contains(sources[i])) list.push_back({some.at(sources[i]), folds[i]});
    }
    return list;
  };
  const std::vector<FoldOfBlocks> all = in_folds(known.blocks);
  std::optional<PixelFamiliarity> made = fit_pixel_familiarity(all, known.features, known.block);
  if (!made) return made;
  made->looks = known.looks;
  fit_means(*made, all);
  for (const ImageChange& change : kImageChanges)
    fit_change(*made, all, in_folds(changed_blocks(known, change)));
  return made;
}

}  // namespace frag::trainer
