// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/recipe/round_field.h"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "libfrag/image/convert.h"

namespace frag {
namespace {

constexpr std::int64_t kFieldSamples = 128;  // at least, along the shorter edge
constexpr std::int64_t kRimWidth = 2;        // samples

struct RimPoint {
  std::int64_t x = 0, y = 0;
};

struct FieldDisc {
  RimPoint centre;
  std::int64_t radius = 0;

  // Square roots are exact in IEEE 754.
  std::int64_t distance(RimPoint point) const {
    const std::int64_t dx = point.x - centre.x, dy = point.y - centre.y;
    return std::llround(std::sqrt(static_cast<double>(dx * dx + dy * dy)));
  }
};

// Of radius 0 if the points lie on a line.
FieldDisc disc_through(RimPoint a, RimPoint b, RimPoint c) {
  const std::int64_t bx = b.x - a.x, by = b.y - a.y, cx = c.x - a.x, cy = c.y - a.y;
  const std::int64_t twice = 2 * (bx * cy - by * cx), bb = bx * bx + by * by,
                     cc = cx * cx + cy * cy;
  if (twice == 0) return {};
  FieldDisc disc{{a.x + (cy * bb - by * cc) / twice, a.y + (bx * cc - cx * bb) / twice}};
  disc.radius = disc.distance(a);
  return disc;
}

// Works on every `step`th pixel.
class FieldFinder {
 public:
  FieldFinder(const Image& gray, std::int64_t step)
      : width_(gray.width() / step), height_(gray.height() / step) {
    for (std::int64_t y = 0; y < height_ * step; y += step) {
      for (std::int64_t x = 0; x < width_ * step; x += step)
        levels_.push_back(gray.bits() == 16 ? gray.row16(y)[x] : gray.row(y)[x]);
    }
    std::vector<int> sorted = levels_;
    std::ranges::sort(sorted);
    dark_ = sorted[sorted.size() / 100];
    bright_ = sorted[sorted.size() * 9 / 10];
  }

  std::optional<Box> run() const {
    if (bright_ <= 3 * dark_) return std::nullopt;
    const FieldDisc disc = disc_along(rim());
    if (10 * disc.radius < 3 * std::min(width_, height_) || !divides_levels(disc))
      return std::nullopt;
    return largest_box({disc.centre, disc.radius - 2 * kRimWidth});
  }

 private:
  bool is_lit(std::int64_t x, std::int64_t y) const {
    return levels_[static_cast<std::size_t>(y * width_ + x)] > dark_ + (bright_ - dark_) / 4;
  }

  // Where the rows become bright, down the left side and up the right one.
  std::vector<RimPoint> rim() const {
    std::vector<RimPoint> left, right;
    for (std::int64_t y = 0; y < height_; ++y) {
      std::int64_t first = 0, last = width_ - 1;
      while (first < width_ && !is_lit(first, y)) ++first;
      if (first == width_) continue;
      while (!is_lit(last, y)) --last;
      if (first > 0) left.push_back({first, y});
      if (last < width_ - 1) right.push_back({last, y});
    }
    left.insert(left.end(), right.rbegin(), right.rend());
    return left;
  }

  // The circle that most points lie on. A fifth may miss it, for dark objects and captions.
  static FieldDisc disc_along(const std::vector<RimPoint>& points) {
    FieldDisc best;
    std::int64_t most = std::max<std::int64_t>(kFieldSamples / 4, std::ssize(points) * 4 / 5);
    const std::size_t third = points.size() / 3;
    for (std::size_t i = 0; i < third; ++i) {
      const FieldDisc disc = disc_through(points[i], points[i + third], points[i + 2 * third]);
      const std::int64_t hits = std::ranges::count_if(points, [&disc](RimPoint point) {
        return std::abs(disc.distance(point) - disc.radius) <= kRimWidth;
      });
      if (hits <= most) continue;
      most = hits;
      best = disc;
    }
    return best;
  }

  // Whether the disc has its centre in the image, is mostly bright, and the rest is dark.
  bool divides_levels(const FieldDisc& disc) const {
    const auto [cx, cy] = disc.centre;
    if (cx < 0 || cx >= width_ || cy < 0 || cy >= height_) return false;
    std::int64_t inside = 0, lit_inside = 0, outside = 0, lit_outside = 0;
    for (std::int64_t y = 0; y < height_; ++y) {
      for (std::int64_t x = 0; x < width_; ++x) {
        const bool is_inside = disc.distance({x, y}) <= disc.radius + kRimWidth;
        ++(is_inside ? inside : outside);
        if (is_lit(x, y)) ++(is_inside ? lit_inside : lit_outside);
      }
    }
    return 3 * lit_inside > 2 * inside && 20 * lit_outside < outside;
  }

  Box largest_box(const FieldDisc& disc) const {
    const auto [cx, cy] = disc.centre;
    Box best{cx, cy, 1, 1};
    std::int64_t dy = disc.radius;
    for (std::int64_t dx = 1; dx < disc.radius; ++dx) {
      while (dx * dx + dy * dy > disc.radius * disc.radius) --dy;
      const std::int64_t x = std::max<std::int64_t>(0, cx - dx),
                         y = std::max<std::int64_t>(0, cy - dy);
      const Box box{x, y, std::min(width_, cx + dx) - x, std::min(height_, cy + dy) - y};
      if (box.width * box.height > best.width * best.height) best = box;
    }
    return best;
  }

  std::int64_t width_, height_;
  std::vector<int> levels_;
  int dark_ = 0, bright_ = 0;
};

}  // namespace

std::optional<Box> box_in_round_field(const Image& image) {
  const std::int64_t edge = std::min(image.width(), image.height());
  if (edge < kFieldSamples || std::max(image.width(), image.height()) > 3 * edge)
    return std::nullopt;
  const std::int64_t step = edge / kFieldSamples;
  const std::optional<Box> box = FieldFinder(to_gray(image), step).run();
  if (!box) return std::nullopt;
  return Box{box->x * step, box->y * step, box->width * step, box->height * step};
}

}  // namespace frag
