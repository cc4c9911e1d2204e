// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/glance.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "libfrag/base/error.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/resize.h"

namespace frag {
namespace {

constexpr std::int64_t kMostGlancedPixels = std::int64_t{1} << 25;
constexpr std::int64_t kSketchEdge = 16;
constexpr std::size_t kDeepLevels = 1 << 16;

std::size_t deep_level(const Image& gray, std::int64_t x, std::int64_t y) {
  return gray.bits() == 16 ? gray.row16(y)[x] : std::size_t{gray.row(y)[x]} * 257;
}

bool looks_drawn(const Image& gray) {
  std::vector<std::int64_t> counts(kDeepLevels), repeats(kDeepLevels);
  for (std::int64_t y = 0; y < gray.height(); ++y) {
    for (std::int64_t x = 1; x < gray.width(); ++x) {
      const std::size_t level = deep_level(gray, x, y);
      ++counts[level];
      if (level == deep_level(gray, x - 1, y)) ++repeats[level];
    }
  }
  if (std::ssize(counts) - std::ranges::count(counts, 0) <= 2) return true;
  // Small regions with soft edges, on black.
  if (50 * std::reduce(repeats.begin(), repeats.end()) >
          49 * std::reduce(counts.begin(), counts.end()) &&
      repeats.front() > 0)
    return true;
  // JPEG blurs black and white a little.
  const auto grey = counts.begin() + kDeepLevels / 8, white = counts.end() - kDeepLevels / 8;
  if (8 * std::reduce(grey, white) <
      std::min(std::reduce(counts.begin(), grey), std::reduce(white, counts.end())))
    return true;
  // The background does not count, because that of a photograph can be flat too.
  const auto background =
      static_cast<std::size_t>(std::ranges::max_element(counts) - counts.begin());
  counts[background] = repeats[background] = 0;
  return 4 * std::reduce(repeats.begin(), repeats.end()) >
         3 * std::reduce(counts.begin(), counts.end());
}

std::vector<double> sketch_of(const Image& gray) {
  const Image small = resize_area(gray, kSketchEdge, kSketchEdge);
  std::vector<double> sketch;
  for (std::int64_t y = 0; y < kSketchEdge; ++y) {
    for (std::int64_t x = 0; x < kSketchEdge; ++x)
      sketch.push_back(static_cast<double>(deep_level(small, x, y)));
  }
  const double mean = std::reduce(sketch.begin(), sketch.end()) / (kSketchEdge * kSketchEdge);
  for (double& level : sketch) level -= mean;
  const double length =
      std::sqrt(std::inner_product(sketch.begin(), sketch.end(), sketch.begin(), 0.0));
  if (length == 0) return {};
  for (double& level : sketch) level /= length;
  return sketch;
}

}  // namespace

Glance glance_at(const std::filesystem::path& file) {
  try {
    const ImageFile opened = ImageFile::from_path(file);
    const PageInfo page = opened.info(0, {0});
    const std::int64_t edge = std::max(page.width, page.height);
    if (page.width * page.height > kMostGlancedPixels) return {edge, false, {}};
    ReadOptions options{.bits = 16};
    if (!page.names.empty()) options.picked = {0};
    const Image gray = to_gray(opened.read(0, options));
    return {edge, looks_drawn(gray), sketch_of(gray)};
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    return {};  // the cut reports it
  }
}

double likeness(const Glance& one, const Glance& other) {
  if (one.sketch.empty() || other.sketch.empty()) return 0;
  return std::inner_product(one.sketch.begin(), one.sketch.end(), other.sketch.begin(), 0.0);
}

}  // namespace frag
