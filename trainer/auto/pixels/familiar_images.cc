// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/familiar_images.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <span>

#include "libfrag/base/scattered.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/resize.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

// Frequent mistakes that ruin a map, although each block still looks plausible.
struct ImageChange {
  double magnification = 1;
  bool exchanges_colours = false;  // red and blue, as in an array of OpenCV
  bool inverts = false;
  double gamma = 1;
};
constexpr std::array<ImageChange, 6> kImageChanges{{{.magnification = 0.5},
                                                    {.magnification = 2},
                                                    {.exchanges_colours = true},
                                                    {.inverts = true},
                                                    {.gamma = 0.5},
                                                    {.gamma = 2}}};

// False if the change would leave it as it is.
bool change_levels(Image& image, const ImageChange& change) {
  const double white = (1 << image.bits()) - 1;
  const auto bend = [&]<class Level>(Level* row) {
    for (Level& level :
         std::span(row, static_cast<std::size_t>(image.width() * image.channels()))) {
      const double share = std::pow(level / white, change.gamma);
      level = static_cast<Level>(std::lround(white * (change.inverts ? 1 - share : share)));
    }
  };
  for (std::int64_t y = 0; y < image.height() && (change.inverts || change.gamma != 1); ++y)
    image.bits() == 8 ? bend(image.row(y)) : bend(image.row16(y));
  if (!change.exchanges_colours) return true;
  if (image.channels() != 3) return false;
  const std::array channels{channel_of(image, 2), channel_of(image, 1), channel_of(image, 0)};
  image = join_channels(channels);
  return channels[0].packed() != channels[2].packed();
}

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

// For each of the kImageChanges.
std::vector<BlocksBySource> changed_blocks(const FamiliarImages& known) {
  std::vector<Window> some;
  BlocksBySource none;
  for (const std::uint64_t i : scattered(known.windows.size(), known.changed_windows))
    none[some.emplace_back(known.windows[i]).source];
  std::vector blocks(kImageChanges.size(), none);
  known.images.for_each(sources_of(some), nullptr, "changes", [&](const Picture& picture) {
    for (std::size_t i = 0; i < kImageChanges.size(); ++i) {
      const ImageChange& change = kImageChanges[i];
      for (const Window& window : some) {
        if (window.source != picture.source || (change.gamma != 1 && !known.minds_gamma)) continue;
        Image seen = magnified(*picture.pixels, window.box, change.magnification);
        if (!change_levels(seen, change)) continue;
        std::ranges::copy(known.describe({std::move(seen), {}}),
                          std::back_inserter(blocks[i].at(window.source)));
      }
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
  for (const BlocksBySource& one : changed_blocks(known)) fit_change(*made, all, in_folds(one));
  return made;
}

}  // namespace frag::trainer
