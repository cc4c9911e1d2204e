// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/class_map.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/export/fragment_table.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/draw.h"
#include "libfrag/image/part.h"
#include "libfrag/image/pyramid.h"
#include "libfrag/image/resize.h"
#include "libfrag/report/on_screen.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/prediction/objects/separation.h"

namespace frag::trainer {
namespace {

// Smaller images are enlarged to this, so that tiles stay visible.
constexpr std::int64_t kLeastEdge = 800;
constexpr std::int64_t kMargin = 16, kLine = 34, kSwatch = 20;
constexpr double kTextScale = 1.3;
constexpr double kMostOpaque = 0.6;  // where a class is certain, or evidence strongest
constexpr Colour kInk{40, 44, 52};

// The image at low resolution.
Image overview_of(const Picture& picture, std::int64_t width, std::int64_t height) {
  const DecodedSource& pixels = *picture.pixels;
  return pixels.whole ? resize_area(*pixels.whole, width, height)
                      : overview_of_slide(picture, std::max(width, height));
}

// Cell i of `edge` x `edge` in a tile.
TileFrame cell_of(const TileFrame& tile, std::int64_t edge, std::int64_t i) {
  return {.x = tile.x + i % edge * tile.width * kSubpixel / edge,
          .y = tile.y + i / edge * tile.height * kSubpixel / edge,
          .width = (tile.width + edge - 1) / edge,
          .height = (tile.height + edge - 1) / edge};
}

bool holds_centre(const TileFrame& own, const TileFrame& cell) {
  const std::int64_t x = cell.x + cell.width * kSubpixel / 2 - own.x;
  const std::int64_t y = cell.y + cell.height * kSubpixel / 2 - own.y;
  return x >= 0 && y >= 0 && x < own.width * kSubpixel && y < own.height * kSubpixel;
}

// The opacity, in [0, 255], for a share in [0, 1].
std::uint8_t opacity_of(double share) {
  return static_cast<std::uint8_t>(std::lround(255 * kMostOpaque * std::clamp(share, 0.0, 1.0)));
}

Colour in_grey(std::uint8_t level) {
  return {level, level, level};
}

// `part`, at (x, y) of an image with `width` pixels per row, with the overlay over it. RGB.
Image laid_over(Image part, std::int64_t x, std::int64_t y, std::int64_t width,
                const Overlay& overlay) {
  const Image& opacity = overlay.opacity;
  const double scale = static_cast<double>(opacity.width()) / static_cast<double>(width);
  const auto place = [scale](std::int64_t at, std::int64_t size) {
    return std::min(size - 1, static_cast<std::int64_t>((static_cast<double>(at) + 0.5) * scale));
  };
  for (std::int64_t row = 0; row < part.height(); ++row) {
    const std::int64_t overlay_row = place(y + row, opacity.height());
    for (std::int64_t column = 0; column < part.width(); ++column) {
      const std::int64_t overlay_column = place(x + column, opacity.width());
      const int above = opacity.row(overlay_row)[overlay_column];
      const std::uint8_t* colour = overlay.colours.row(overlay_row) + 3 * overlay_column;
      std::uint8_t* pixel = part.row(row) + 3 * column;
      for (int i = 0; i < 3; ++i)
        pixel[i] =
            static_cast<std::uint8_t>((pixel[i] * (255 - above) + colour[i] * above + 127) / 255);
    }
  }
  return part;
}

class OverlayPainter {
 public:
  OverlayPainter(const Picture& picture, const PicturePrediction& prediction, const ModelCard& card)
      : picture_(picture), prediction_(prediction), card_(card) {
    const Tiling& tiling = picture.tiling;
    const std::int64_t longer = std::max(tiling.width(), tiling.height());
    scale_ =
        static_cast<double>(std::clamp(longer, kLeastEdge, kMapEdge)) / static_cast<double>(longer);
    const auto scaled = [this](std::int64_t edge) {
      return std::max<std::int64_t>(1, std::llround(static_cast<double>(edge) * scale_));
    };
    width_ = scaled(tiling.width());
    height_ = scaled(tiling.height());
  }

  Overlay classes() const {
    Canvas colours(width_, height_, kPaper), opacity(width_, height_, in_grey(0));
    const std::size_t classes = card_.classes.size();
    const Probabilities rows(prediction_.probabilities, classes);
    const double chance = 1.0 / static_cast<double>(classes);
    for_each_tile([&](const TileAddress& tile, std::size_t i) {
      const std::uint32_t called = prediction_.called[i];
      const double above_chance = (rows.row(i)[called] - chance) / (1 - chance);
      const std::vector<Point> corners = corners_of(own_part(picture_, tile), tile.angle);
      colours.fill(corners, palette_[called], 1);
      opacity.fill(corners, in_grey(opacity_of(above_chance)), 1);
    });
    return {colours.image().clone(), to_gray(opacity.image()), legend()};
  }

  // Each tile shows the cells of its own part.
  Overlay evidence(const ActivationMaps& maps) const {
    const float strongest = *std::max_element(maps.values.begin(), maps.values.end());
    Canvas opacity(width_, height_, in_grey(0));
    for_each_tile([&](const TileAddress& tile, std::size_t fragment) {
      const TileFrame frame = picture_.tiling.grids()[tile.angle].frame(tile.row, tile.column);
      const TileFrame own = own_part(picture_, tile);
      const std::int64_t count = maps.edge * maps.edge;
      for (std::int64_t i = 0; i < count; ++i) {
        const TileFrame cell = cell_of(frame, maps.edge, i);
        if (!holds_centre(own, cell)) continue;
        const float value =
            maps.values[fragment * static_cast<std::size_t>(count) + static_cast<std::size_t>(i)];
        const double share = strongest > 0 ? value / strongest : 0;
        opacity.fill(corners_of(cell, tile.angle), in_grey(opacity_of(share)), 1);
      }
    });
    const std::uint32_t chosen = prediction_.class_number;
    const Colour colour = palette_[chosen];
    return {Canvas(width_, height_, colour).image().clone(),
            to_gray(opacity.image()),
            {{colour, "evidence for " + card_.classes[chosen]}}};
  }

 private:
  // Passes each tile of the first angle and its number among the fragments.
  template <class Visit>
  void for_each_tile(const Visit& visit) const {
    const std::uint32_t angle = picture_.tiling.locate(picture_.tiles.front()).angle;
    for (std::size_t i = 0; i < picture_.tiles.size(); ++i) {
      const TileAddress tile = picture_.tiling.locate(picture_.tiles[i]);
      if (tile.angle == angle) visit(tile, i);
    }
  }

  std::vector<Point> corners_of(const TileFrame& frame, std::uint32_t angle) const {
    const Tiling& tiling = picture_.tiling;
    std::vector<Point> corners;
    for (const SourcePoint& at :
         place_of(tiling.width(), tiling.height(), picture_.angles[angle], frame).corners)
      corners.push_back({static_cast<double>(at.x) * scale_ / double{kPositionUnit},
                         static_cast<double>(at.y) * scale_ / double{kPositionUnit}});
    return corners;
  }

  std::vector<Overlay::Line> legend() const {
    std::vector<std::uint64_t> counts(card_.classes.size(), 0);
    std::uint64_t all = 0;
    for_each_tile([&](const TileAddress&, std::size_t i) {
      ++counts[prediction_.called[i]];
      ++all;
    });
    std::vector<Overlay::Line> lines;
    for (std::size_t c = 0; c < counts.size(); ++c) {
      if (counts[c] == 0) continue;
      const double share = static_cast<double>(counts[c]) / static_cast<double>(all);
      lines.push_back({palette_[c], card_.classes[c] + "  " + format_fixed(share * 100, 1) +
                                        " % of " + count_of(all, "fragment")});
    }
    return lines;
  }

  const Picture& picture_;
  const PicturePrediction& prediction_;
  const ModelCard& card_;
  const std::vector<Colour> palette_ = class_colours(card_);
  double scale_ = 1;  // overlay pixels per image pixel
  std::int64_t width_ = 0, height_ = 0;
};

Overlay tint_of_classes(const Image& numbers, const std::vector<Colour>& palette,
                        bool is_opaque = false) {
  constexpr double kTint = 0.75;
  Overlay overlay{
      Image(numbers.width(), numbers.height(), 3), Image(numbers.width(), numbers.height(), 1), {}};
  for (std::int64_t y = 0; y < numbers.height(); ++y) {
    for (std::int64_t x = 0; x < numbers.width(); ++x) {
      const std::uint8_t number = numbers.row(y)[x];
      if (number >= palette.size()) continue;
      const Colour colour = palette[number];
      std::ranges::copy(std::array{colour.red, colour.green, colour.blue},
                        overlay.colours.row(y) + 3 * x);
      overlay.opacity.row(y)[x] = is_opaque ? UINT8_MAX : opacity_of(kTint);
    }
  }
  return overlay;
}

std::int64_t text_width(const Picture& picture, const std::vector<Overlay::Line>& legend) {
  std::int64_t width = Canvas::text_width(picture.name, kTextScale);
  for (const Overlay::Line& line : legend)
    width = std::max(width, kSwatch + 10 + Canvas::text_width(line.text, kTextScale));
  return width + 2 * kMargin;
}

}  // namespace

ScaleBar::ScaleBar(std::int64_t width, double micrometres) {
  const double power = std::pow(10, std::floor(std::log10(micrometres / 4)));
  const double room = micrometres / 4 / power, length = power * (room >= 5 ? 5 : room >= 2 ? 2 : 1);
  pixels = std::llround(static_cast<double>(width) * length / micrometres);
  const auto [unit, name] = length >= 1000 ? std::pair(1000.0, " mm")
                            : length >= 1  ? std::pair(1.0, " \u00b5m")
                                           : std::pair(0.001, " nm");
  text = shortest_text(static_cast<float>(length / unit)) + name;
}

Overlay overlay_of_classes(const Picture& picture, const PicturePrediction& prediction,
                           const ModelCard& card) {
  return OverlayPainter(picture, prediction, card).classes();
}

std::vector<double> area_shares(const Picture& picture, const PicturePrediction& prediction,
                                std::size_t classes) {
  const std::uint32_t angle = picture.tiling.locate(picture.tiles.front()).angle;
  std::vector<double> shares(classes);
  for (std::size_t i = 0; i < picture.tiles.size(); ++i) {
    const TileAddress tile = picture.tiling.locate(picture.tiles[i]);
    if (tile.angle != angle) break;
    const TileFrame own = own_part(picture, tile);
    shares[prediction.called[i]] += static_cast<double>(own.width * own.height);
  }
  const double all = std::accumulate(shares.begin(), shares.end(), 0.0);
  for (double& share : shares) share /= all;
  return shares;
}

Overlay overlay_of_pixels(const PixelMap& map, const ModelCard& card, bool is_fine,
                          const CountedClasses& counted) {
  const std::int64_t width = map.labels.width(), height = map.labels.height();
  const std::int64_t longer = std::max(width, height);
  const std::int64_t edge =
      is_fine ? std::min(longer, 2 * kMapEdge) : std::clamp(longer, kLeastEdge, kMapEdge);
  const std::int64_t across = std::max<std::int64_t>(1, width * edge / longer),
                     down = std::max<std::int64_t>(1, height * edge / longer);
  const std::vector<Colour> palette = class_colours(card);
  if (map.objects) {
    Overlay overlay = tint_of_classes(outlines_of(*map.objects, across, down), palette, true);
    const std::vector<std::uint64_t> counts = counts_of(*map.objects, palette.size());
    for (std::size_t c = 0; c < palette.size(); ++c) {
      if (counts[c] > 0)
        overlay.legend.push_back({palette[c], card.classes[c] + "  " + format_count(counts[c])});
    }
    return overlay;
  }
  Overlay overlay = tint_of_classes(map.labels.resized(across, down), palette);
  const std::vector<double> shares = counted.shares_of({map.pixels.begin(), map.pixels.end()});
  for (std::size_t c = 0; c < palette.size(); ++c) {
    if (map.pixels[c] > 0)
      overlay.legend.push_back({palette[c], card.classes[c] + "  " + share_text(shares[c])});
  }
  return overlay;
}

std::string share_text(double share) {
  return std::isnan(share) ? "left out" : format_fixed(100 * share, 1) + " %";
}

Image with_classes(const Image& image, const Image& numbers, const std::vector<Colour>& colours) {
  return laid_over(to_rgb(image), 0, 0, image.width(), tint_of_classes(numbers, colours));
}

Image with_outlines(const Image& image, const Image& codes, const std::vector<Colour>& colours) {
  return laid_over(to_rgb(image), 0, 0, image.width(), tint_of_classes(codes, colours, true));
}

Image outlines_of(const ObjectMap& objects, std::int64_t width, std::int64_t height,
                  int thickness) {
  const ObjectMap shown = objects.resized(width, height);
  return shown.outlines_in(
      {0, 0, width, height}, [&](std::size_t i) { return shown.objects()[i].class_number; },
      thickness);
}

Overlay overlay_of_evidence(const Picture& picture, const PicturePrediction& prediction,
                            const ModelCard& card, const ActivationMaps& maps) {
  return OverlayPainter(picture, prediction, card).evidence(maps);
}

Image draw_map(const Picture& picture, const Overlay& overlay) {
  const std::int64_t width = overlay.colours.width(), height = overlay.colours.height();
  const Image seen = on_screen(overview_of(picture, width, height));
  const double size = picture.footprint ? picture.footprint->micrometres_per_pixel : 0;
  const auto rows = static_cast<std::int64_t>(overlay.legend.size()) + (size > 0 ? 2 : 1);
  Canvas canvas(std::max(width, text_width(picture, overlay.legend)),
                height + 2 * kMargin + rows * kLine, kPaper);
  canvas.paste(laid_over(resize_area(seen, width, height), 0, 0, width, overlay), 0, 0, width,
               height);
  std::int64_t y = height + kMargin + kSwatch;
  if (size > 0) {
    constexpr std::int64_t kThickness = 8;
    const ScaleBar bar(width, size * static_cast<double>(picture.tiling.width()));
    canvas.rectangle(kMargin, y - kThickness - 2, bar.pixels, kThickness, kInk);
    canvas.text(kMargin + bar.pixels + 10, y, bar.text, kInk, kTextScale);
    y += kLine;
  }
  canvas.text(kMargin, y, picture.name, kInk, kTextScale);
  for (const Overlay::Line& line : overlay.legend) {
    y += kLine;
    canvas.rectangle(kMargin, y - kSwatch + 3, kSwatch, kSwatch, line.colour);
    canvas.text(kMargin + kSwatch + 10, y, line.text, kInk, kTextScale);
  }
  return canvas.image().clone();
}

void write_map(const std::filesystem::path& path, const Picture& picture, const Overlay& overlay) {
  const std::int64_t width = picture.tiling.width(), height = picture.tiling.height();
  const DecodedSource& pixels = *picture.pixels;
  const Image seen = overview_of(picture, overlay.colours.width(), overlay.colours.height());
  const double scale = picture.footprint ? picture.footprint->micrometres_per_pixel : 0;
  write_ome_tiff(path, picture.name, width, height, scale, [&](const Box& box) {
    const Image part = pixels.whole ? part_of(*pixels.whole, box) : pixels.by_region->region(box);
    return laid_over(on_screen(part, seen), box.x, box.y, width, overlay);
  });
}

Image with_evidence(const Image& fragment, const ActivationMaps& maps, std::size_t number,
                    Colour colour) {
  const auto cells = static_cast<std::size_t>(maps.edge * maps.edge);
  const float* values = &maps.values[number * cells];
  const float strongest = *std::max_element(values, values + cells);
  Image opacity(maps.edge, maps.edge, 1);
  for (std::size_t i = 0; i < cells; ++i) {
    const auto place = static_cast<std::int64_t>(i);
    opacity.row(place / maps.edge)[place % maps.edge] =
        opacity_of(strongest > 0 ? values[i] / strongest : 0);
  }
  const std::int64_t width = fragment.width(), height = fragment.height();
  const Overlay overlay{
      Canvas(width, height, colour).image().clone(), resize_area(opacity, width, height), {}};
  return laid_over(fragment.clone(), 0, 0, width, overlay);
}

}  // namespace frag::trainer
