// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/glance.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <numeric>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/resize.h"
#include "libfrag/ingest/survey/proposal.h"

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

bool looks_painted(const Image& image) {
  constexpr int kStrongColour = 64;
  if (image.channels() != 3 || image.bits() != 8) return false;
  std::int64_t strong = 0, flat = 0;
  for (std::int64_t y = 1; y < image.height(); ++y) {
    for (std::int64_t x = 1; x < image.width(); ++x) {
      const std::uint8_t* pixel = image.row(y) + 3 * x;
      const auto [least, most] = std::minmax({pixel[0], pixel[1], pixel[2]});
      if (most - least < kStrongColour) continue;
      ++strong;
      if (std::equal(pixel, pixel + 3, pixel - 3) &&
          std::equal(pixel, pixel + 3, pixel - image.stride()))
        ++flat;
    }
  }
  return 200 * flat > image.width() * image.height() && 3 * flat > strong;
}

bool looks_flat(const Image& gray) {
  std::vector<std::int64_t> counts(kDeepLevels);
  for (std::int64_t y = 0; y < gray.height(); ++y) {
    for (std::int64_t x = 0; x < gray.width(); ++x) ++counts[deep_level(gray, x, y)];
  }
  std::partial_sort(counts.begin(), counts.begin() + 2, counts.end(), std::greater());
  return 5 * (counts[0] + counts[1]) > 3 * gray.width() * gray.height();
}

bool has_few_levels(const Image& gray) {
  constexpr std::size_t kFew = 16;
  std::set<std::size_t> levels;
  for (std::int64_t y = 0; y < gray.height() && levels.size() <= kFew; ++y) {
    for (std::int64_t x = 0; x < gray.width(); ++x) levels.insert(deep_level(gray, x, y));
  }
  return levels.size() <= kFew;
}

bool looks_like_figure(const Image& gray) {
  std::int64_t white = 0;
  for (std::int64_t y = 0; y < gray.height(); ++y) {
    for (std::int64_t x = 0; x < gray.width(); ++x)
      white += deep_level(gray, x, y) >= 254 * 257 ? 1 : 0;
  }
  return 4 * white > gray.width() * gray.height();
}

// Its first page, or one channel of that. Empty if it is very large.
Image read_for_glance(const ImageFile& file) {
  const PageInfo page = file.info(0, {0});
  if (page.width * page.height > kMostGlancedPixels) return {};
  if (page.names.empty()) return file.read(0, {.bits = 16});
  if (page.has_opacity) return file.read(0, {.bits = 16, .opacity = Opacity::ignored});
  return file.read(0, {.bits = 16, .picked = {0}});
}

// The cut reports a file that cannot be read.
template <class Look>
auto unless_unreadable(const Look& look) -> decltype(look()) {
  try {
    return look();
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    return {};
  }
}

// A border often continues in the row above. The specks of a dark image hardly ever do.
bool has_areas(const Image& gray) {
  std::int64_t changes = 0, shared = 0;
  for (std::int64_t y = 1; y < gray.height(); ++y) {
    for (std::int64_t x = 1; x < gray.width(); ++x) {
      const auto level = deep_level(gray, x, y), left = deep_level(gray, x - 1, y);
      changes += level != left ? 1 : 0;
      shared +=
          level != left && deep_level(gray, x, y - 1) != deep_level(gray, x - 1, y - 1) ? 1 : 0;
    }
  }
  return 4 * shared > changes;
}

}  // namespace

Glance glance_at(const std::filesystem::path& file) {
  return unless_unreadable([&] {
    const ImageFile opened = ImageFile::from_path(file);
    const PageInfo page = opened.info(0, {0});
    const Image image = read_for_glance(opened);
    if (image.empty()) return Glance{page.width, page.height};
    const Image gray = to_gray(image);
    // A mask with a channel for each class has few levels in each; an enlarged dye has many.
    const bool is_dye = !page.names.empty() && !page.has_opacity && !has_few_levels(gray);
    return Glance{page.width,
                  page.height,
                  true,
                  !is_dye && looks_drawn(gray),
                  looks_flat(gray),
                  looks_painted(image),
                  looks_like_figure(gray),
                  has_few_levels(gray),
                  sketch_of(gray),
                  has_few_levels(gray) && has_areas(gray)};
  });
}

bool may_be_drawn(const std::filesystem::path& file) {
  constexpr std::int64_t kQuickPixels = 1 << 20;
  return unless_unreadable([&] {
    const ImageFile opened = ImageFile::from_path(file);
    const PageInfo page = opened.info(0, {0});
    const std::int64_t pixels = page.width * page.height;
    const auto bytes = static_cast<std::int64_t>(std::filesystem::file_size(file));
    if (pixels <= kQuickPixels) return true;
    if (opened.format() == ImageFormat::jpeg) return 10 * bytes < pixels;
    return opened.format() != ImageFormat::png || 4 * bytes < pixels;
  });
}

bool have_one_format(const std::filesystem::path& folder, const std::vector<std::string>& images,
                     const std::vector<std::string>& others) {
  constexpr std::size_t kMeasured = 4;
  using Size = std::pair<std::int64_t, std::int64_t>;
  const auto size_of = [&](const std::string& name) {
    return unless_unreadable([&] {
      const PageInfo page = ImageFile::from_path(folder / name).info(0, {0});
      return Size(page.width, page.height);
    });
  };
  std::set<std::string> endings;
  for (const std::string& name : images) endings.insert(lower_extension(name));
  std::set<Size> sizes;
  for (const std::string& name : evenly_chosen(images, kMeasured)) sizes.insert(size_of(name));
  return std::ranges::any_of(evenly_chosen(others, kMeasured), [&](const std::string& name) {
    const bool has_ending = endings.contains(lower_extension(name));
    return sizes.size() > 1 ? has_ending : sizes.contains(size_of(name));
  });
}

bool follows_borders(const std::filesystem::path& image, const std::filesystem::path& mask) {
  constexpr std::int64_t kReach = 2;
  constexpr double kLeastRatio = 1.2;
  return unless_unreadable([&] {
    const Image colours = read_for_glance(ImageFile::from_path(image));
    const Image paints = read_for_glance(ImageFile::from_path(mask));
    if (colours.empty() || colours.width() != paints.width() || colours.height() != paints.height())
      return false;
    const Image levels = to_gray(colours), values = to_gray(paints);
    std::array<double, 2> steps{}, counts{};  // elsewhere, and at borders
    for (std::int64_t y = 0; y < levels.height(); ++y) {
      for (std::int64_t x = kReach + 1; x < levels.width(); ++x) {
        const std::size_t kind =
            deep_level(values, x - 1, y) != deep_level(values, x - 2, y) ? 1 : 0;
        steps.at(kind) += std::abs(static_cast<double>(deep_level(levels, x, y)) -
                                   static_cast<double>(deep_level(levels, x - kReach - 1, y)));
        ++counts.at(kind);
      }
    }
    return steps[1] * counts[0] > kLeastRatio * steps[0] * counts[1];
  });
}

double likeness(const Glance& one, const Glance& other) {
  if (one.sketch.empty() || other.sketch.empty()) return 0;
  return std::inner_product(one.sketch.begin(), one.sketch.end(), other.sketch.begin(), 0.0);
}

}  // namespace frag
