// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/portable/tiles.h"

#include <ATen/Functions.h>

#include "trainer/data/views.h"

namespace frag::trainer::portable {
namespace {

// Tiles along one edge of an image.
struct TileRow {
  TileRow(const Term& length, const Term& its_tile, const Term& stride, Anchor anchor)
      : tile(its_tile), count(quotient(length - tile, stride) + 1), span((count - 1) * stride) {
    if (anchor == Anchor::spread) span = where(count < 2, 0, length - tile);
    if (anchor != Anchor::start) first = quotient(length - tile - span, 2);
  }

  Term start_of(const Term& number) const {
    return quotient(number * span, most(count - 1, 1)) + first;
  }

  Term tile, count, span, first = 0;
};

struct TileGrid {
  TileRow down, across;

  Term count() const { return down.count * across.count; }
  Term cut(const Term& image, const Term& number) const {
    return image.part(2, down.start_of(quotient(number, across.count)), down.tile)
        .part(3, across.start_of(number % across.count), across.tile);
  }
};

Term covering_stride(const Term& length, const Term& tile) {
  const Term count = quotient(length * 10 + tile * 9 - 1, tile * 10);
  return where(count < 2, tile, quotient(length - tile, most(count - 1, 1)));
}

// With a transposition for odd turns, these are counter-clockwise quarter turns.
Term mirrored_for_turns(const Term& x, const Term& turns) {
  const auto places = [&](std::int64_t dimension, const Term& stay) {
    const Term length = x.size(dimension), all = x.steps().range(length);
    return where(stay, all, length - 1 - all);
  };
  return x.at(2, places(2, turns < 2)).at(3, places(3, equals(turns % 3, 0)));
}

// Quarter turns of an oblong image differ in their shape, so each has its own steps.
Tiles whole_views_of(const Planes& image, const ViewScale& scale, const ModelCard& card) {
  Steps& steps = image.levels.steps();
  const std::int64_t count = scale.network.is_null() ? 1 : scale.most;
  const std::int64_t different = scale.turned ? std::min<std::int64_t>(count, 4) : 1;
  std::vector<Term> views;
  for (std::int64_t turns = 0; turns < different; ++turns) {
    Term x = turns == 0 ? image.levels : mirrored_for_turns(image.levels, steps.tensor_of(turns));
    if (turns % 2 == 1) x = x.transposed();
    views.push_back(to_input(card, &scale, {x.size(2), x.size(3)})(image.with(x)).levels);
  }
  return {steps.tensor_of(count), [all = joined(views, 0), different, &card](const Term& number) {
            return Planes{all.part(0, number % different, 1), card.channels, card.bits};
          }};
}

}  // namespace

Resizing to_input(const ModelCard& card, const ViewScale* scale, const Extent& tile) {
  if (scale != nullptr && scale->network.is_null()) {
    return [&card, resized = bicubic_resizing(tile, scale->input)](const Planes& planes) {
      return in_samples_of(card, resized(planes));
    };
  }
  const bool pads = card.pads && tile.edge == 0;
  const Term longer = pads ? most(tile.height, tile.width) : 0;
  const std::int64_t edge = scale != nullptr ? scale->input : card.input;
  const Resizing resized = area_resizing(pads ? Extent{longer, longer} : tile, {edge, edge});
  return [&card, pads, resized](const Planes& planes) {
    const Planes converted = in_samples_of(card, planes);
    return resized(pads ? on_square(converted) : converted);
  };
}

Tiles views_of(const Planes& image, const ViewScale& scale, const ModelCard& card) {
  if (scale.tile == 0) return whole_views_of(image, scale, card);
  const Term height = image.levels.size(2), width = image.levels.size(3);
  const Term tile = least(least(height, width), scale.tile);
  const Term stride = scale.central
                          ? tile
                          : most(least(covering_stride(width, tile), covering_stride(height, tile)),
                                 quotient(tile + 1, 2));
  const Anchor anchor = scale.central ? Anchor::center : Anchor::spread;
  const TileGrid grid{{height, tile, stride, anchor}, {width, tile, stride, anchor}};
  const Term all = grid.count();
  const auto view = [=, resized = to_input(card, &scale, {tile, tile})](const Term& i) {
    const Term from = quotient(i * all, scale.most), to = quotient((i + 1) * all, scale.most);
    const Term scattered = from + quotient((to - from) * (i * 618 % 1000), 1000);
    const Term number = where(all < scale.most, i, scattered);
    Term x = grid.cut(image.levels, number % all);
    if (scale.turned) {
      x = mirrored_for_turns(x, number % 4);
      x = where(equals(number % 2, 0), x, x.transposed());
    }
    return resized(image.with(x));
  };
  return {scale.central ? all.steps().tensor_of(scale.most) : least(all, scale.most), view};
}

Planes views_of_square(const Planes& image, std::int64_t edge, const ViewScale& scale,
                       const ModelCard& card) {
  Steps& steps = image.levels.steps();
  const Tiling grid = view_grid(edge, edge, scale);
  const std::int64_t tile = grid.frame({}).width;
  const auto from_corner = [edge](std::int64_t at) {
    return (at + edge * kSubpixel / 2) / kSubpixel;
  };
  const Term reversal = steps.constant(at::eye(tile).flip(0));
  std::vector<Term> views;
  for (const std::uint64_t number : views_among(tiles_within(grid, grid, {}), scale)) {
    const TileFrame frame = view_of_tile(grid, number, false).frame;
    const Term upright =
        image.levels.part(2, from_corner(frame.y), tile).part(3, from_corner(frame.x), tile);
    views.push_back(turned(upright, scale.turned ? 4 - number % 4 : 0, reversal));
  }
  return to_input(card, &scale, Extent::of_square(steps, tile))(image.with(joined(views, 0)));
}

// An image that is smaller than a tile is one fragment.
Tiles fragments_of(const Planes& image, const Recipe& recipe, const ModelCard& card) {
  const Term height = image.levels.size(2), width = image.levels.size(3);
  const TilingSpec spec = recipe.tiling();
  const auto row_along = [&](const Term& length) {
    if (spec.fit == Fit::whole) return TileRow(length, length, 1, Anchor::start);
    return TileRow(length, where(least(height, width) < spec.tile, length, spec.tile), spec.stride,
                   spec.anchor);
  };
  const TileGrid grid{row_along(height), row_along(width)};
  const Resizing resized = to_input(card, nullptr, {grid.down.tile, grid.across.tile});
  return {grid.count(),
          [=](const Term& number) { return resized(image.with(grid.cut(image.levels, number))); }};
}

}  // namespace frag::trainer::portable
