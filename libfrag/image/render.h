// SPDX-License-Identifier: Apache-2.0
//
// Renders a tile of a rotated source image by bilinear interpolation in fixed point. Every machine
// and instruction set gives equal pixels (kRendererVersion). Pure functions; thread-safe.
//
// Tile pixel (u, v) samples the point (X, Y) = (x + u + 1/2, y + v + 1/2) of the turned frame
// (libfrag/image/geometry/tiling.h), where (x, y) is the top-left corner of the tile. The position
// of this point among the pixel centres of the source is, in units of 1/2^P pixel,
//     px = (W - 1) 2^(P-1) + r(c X) - r(s Y),    py = (H - 1) 2^(P-1) + r(s X) + r(c Y)
// where W x H is the size of the source, c and s are the cosine and sine of the angle as integers,
// X and Y are in 1/4096 pixel, and r(a) = (a + 2^(41-P)) >> (42-P) rounds their products. The
// position depends only on (X, Y), not on the tile, so tiles that are a whole number of pixels
// apart have equal pixels where they overlap.
//
// Positions are rounded to 1/2^B pixel, (p + 2^(P-B-1)) >> (P-B), and clamped to [0, (W-1) 2^B] x
// [0, (H-1) 2^B]. (fx, fy) are their fractions in 1/2^B, and p00, p01 (upper), p10, p11 (lower) are
// the four neighbours. The result is, for samples of
//   8 bits (P = B = 12, so no rounding):
//       u = ((4096-fx) p00 + fx p01) >> 5,  l = ((4096-fx) p10 + fx p11) >> 5
//       (u + ((8 fy (l-u) + 2^14) >> 15) + 64) >> 7
//     Every value except the first products fits 16 bits.
//   16 bits (P = 20, B = 16):
//       u = (65536-fx) p00 + fx p01,  l = (65536-fx) p10 + fx p11
//       ((65536-fy) u + fy l + 2^31) >> 32
// This differs from exact bilinear interpolation by less than one of 255 levels, or two of 65,535.
// At multiples of 90 degrees, positions are whole pixels and pixels are copied.
#pragma once

#include <cstdint>

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/geometry/tiling.h"
#include "libfrag/image/image.h"
#include "libfrag/image/label_image.h"

namespace frag {

// Increases whenever any rendered pixel changes. Stored in dataset.json.
inline constexpr int kRendererVersion = 2;

// Maximum edge length of a tile in a recipe, in pixels.
inline constexpr std::int64_t kMaxTile = 8192;

// A part of a source image: `pixels` start at (x, y) of a source of source_width x source_height
// pixels. Refers to the image, which must outlive it.
struct SourceWindow {
  explicit SourceWindow(const Image& source)
      : pixels(source), source_width(source.width()), source_height(source.height()) {}
  SourceWindow(const Image& part, std::int64_t left, std::int64_t top, std::int64_t width,
               std::int64_t height)
      : pixels(part), x(left), y(top), source_width(width), source_height(height) {}

  const Image& pixels;
  std::int64_t x = 0, y = 0;
  std::int64_t source_width, source_height;
};

// The part of a source of width x height pixels that is needed to render `frame`. Contains at least
// one pixel, and at most one unneeded row or column along each edge.
Box window_of_tile(std::int64_t width, std::int64_t height, const Angle& angle,
                   const TileFrame& frame);

// Renders `frame` into `out`, which must have the size of the frame and the channels and bits of
// the source. The frame may have any size, for example that of a row of tiles. Outside of the
// source, its edge pixels are repeated. The result does not depend on the size of the window.
// Errc::internal if the window lacks pixels of window_of_tile().
void render_tile(const SourceWindow& source, const Angle& angle, const TileFrame& frame,
                 Image& out);
void render_tile(const Image& source, const Angle& angle, const TileFrame& frame, Image& out);

Image render_tile(const SourceWindow& source, const Angle& angle, const TileFrame& frame);
Image render_tile(const Image& source, const Angle& angle, const TileFrame& frame);

// The labels of the same tile. Each pixel has the number of the source's pixel that is nearest to
// its position (px + 2^11) >> 12 and (py + 2^11) >> 12, with P = 12, or kUnlabelled if that lies
// outside of the source. Numbers are never blended.
Image render_labels(const LabelImage& labels, const Angle& angle, const TileFrame& frame);
Image render_labels(const SourceWindow& labels, const Angle& angle, const TileFrame& frame);

// The instruction set that this machine renders with: "AVX2".
const char* rendering_instructions();

}  // namespace frag
