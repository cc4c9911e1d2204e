// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/appearance.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>
#include <opencv2/core/hal/hal.hpp>
#include <opencv2/imgproc.hpp>
#include <vector>

#include "libfrag/image/convert.h"
#include "libfrag/image/resize.h"

namespace frag {
namespace {

constexpr std::int64_t kDescribedEdge = 256;
constexpr int kOctaves = 4;
constexpr std::array kQuantiles{0.02, 0.25, 0.5, 0.75, 0.98};
constexpr int kPatterns = 10;
constexpr int kNumbersOfSize = 2, kNumbersOfChannel = kQuantiles.size() + 1,
              kNumbersOfOctave = 3 + kPatterns;
static_assert(kNumbersOfSize + 3 * kNumbersOfChannel + kOctaves * kNumbersOfOctave ==
              Appearance().size());

// Luma and two chromas, reduced.
std::array<cv::Mat1f, 3> planes_of(const Image& image) {
  const std::int64_t edge = std::max({image.width(), image.height(), kDescribedEdge});
  Image small = resize_area(image, std::max<std::int64_t>(1, image.width() * kDescribedEdge / edge),
                            std::max<std::int64_t>(1, image.height() * kDescribedEdge / edge));
  if (small.channels() > 3) small = to_rgb(small);
  cv::Mat pixels;
  cv::Mat(static_cast<int>(small.height()), static_cast<int>(small.width()),
          CV_MAKETYPE(small.bits() == 16 ? CV_16U : CV_8U, static_cast<int>(small.channels())),
          small.row(0), static_cast<std::size_t>(small.stride()))
      .convertTo(pixels, CV_32F);
  if (small.channels() == 1) return {pixels, cv::Mat1f(1, 1, 0.0F), cv::Mat1f(1, 1, 0.0F)};
  std::array<cv::Mat, 3> rgb;
  cv::split(pixels, rgb.data());
  return {cv::Mat((rgb[0] + 2 * rgb[1] + rgb[2]) / 4), cv::Mat(rgb[0] - rgb[1]),
          cv::Mat(rgb[2] - rgb[1])};
}

void describe_levels(const cv::Mat1f& plane, std::vector<double>& numbers) {
  const std::size_t step = plane.total() / 2048 | 1U;
  std::vector<float> levels;
  for (std::size_t i = 0; i < plane.total(); i += step) levels.push_back(plane[0][i]);
  std::ranges::sort(levels);
  for (const double share : kQuantiles)
    numbers.push_back(levels[static_cast<std::size_t>(share * static_cast<double>(levels.size()))]);
  cv::Scalar mean, deviation;
  cv::meanStdDev(plane, mean, deviation);
  numbers.push_back(deviation[0]);
}

// The strength of edges, and their prevailing direction, from the structure tensor.
void describe_edges(const cv::Mat1f& luma, std::vector<double>& numbers) {
  cv::Mat across, down;
  cv::Sobel(luma, across, CV_32F, 1, 0);
  cv::Sobel(luma, down, CV_32F, 0, 1);
  const double xx = across.dot(across), yy = down.dot(down), energy = std::max(xx + yy, 1.0);
  numbers.insert(numbers.end(), {energy / static_cast<double>(luma.total()), (xx - yy) / energy,
                                 across.dot(down) / energy});
}

// The shares of uniform local binary patterns (Ojala, Pietikainen and Maenpaa 2002).
void describe_patterns(const cv::Mat1f& luma, std::vector<double>& numbers) {
  std::array<int, 256> counts{};
  for (int y = 1; y + 1 < luma.rows; ++y) {
    const float *above = luma[y - 1], *row = luma[y], *below = luma[y + 1];
    for (int x = 1; x + 1 < luma.cols; ++x) {
      unsigned ring = 0;
      for (const float level : {above[x - 1], above[x], above[x + 1], row[x + 1], below[x + 1],
                                below[x], below[x - 1], row[x - 1]})
        ring = 2 * ring + (level > row[x] ? 1 : 0);
      ++counts[ring];
    }
  }
  const double total = std::max(1, std::reduce(counts.begin(), counts.end()));
  std::array<double, kPatterns> shares{};
  for (unsigned ring = 0; ring < counts.size(); ++ring) {
    const int changes = std::popcount(ring ^ std::rotl(static_cast<std::uint8_t>(ring), 1));
    shares[changes > 2 ? kPatterns - 1 : std::popcount(ring)] += counts[ring] / total;
  }
  numbers.insert(numbers.end(), shares.begin(), shares.end());
}

}  // namespace

Appearance appearance_of(const Image& image) {
  return appearance_of(image, image.width(), image.height());
}

Appearance appearance_of(const Image& reduced, std::int64_t width, std::int64_t height) {
  std::vector numbers{static_cast<double>(width), static_cast<double>(height)};
  const std::array<cv::Mat1f, 3> planes = planes_of(reduced);
  for (const cv::Mat1f& plane : planes) describe_levels(plane, numbers);
  std::vector<cv::Mat> octaves;
  cv::buildPyramid(planes[0], octaves, kOctaves - 1);
  for (const cv::Mat& luma : octaves) {
    describe_edges(luma, numbers);
    describe_patterns(luma, numbers);
  }
  Appearance appearance{};
  std::ranges::transform(numbers, appearance.begin(),
                         [](double number) { return static_cast<float>(number); });
  return appearance;
}

void rank_appearances(std::span<Appearance> images) {
  std::vector<float> sorted(images.size());
  for (std::size_t k = 0; k < Appearance().size(); ++k) {
    std::ranges::transform(images, sorted.begin(), [k](const Appearance& one) { return one[k]; });
    std::ranges::sort(sorted);
    for (Appearance& one : images) {
      const auto [first, last] = std::equal_range(sorted.begin(), sorted.end(), one[k]);
      const auto more_below = (first - sorted.begin()) - (sorted.end() - last);
      one[k] = static_cast<float>(more_below) / static_cast<float>(2 * sorted.size());
    }
  }
}

void add_to(Appearance& sum, const Appearance& one, float factor) {
  for (std::size_t k = 0; k < sum.size(); ++k) sum[k] += factor * one[k];
}

float scalar_product(const Appearance& one, const Appearance& other) {
  return std::transform_reduce(one.begin(), one.end(), other.begin(), 0.0F);
}

float squared_distance(const Appearance& one, const Appearance& other) {
  return cv::hal::normL2Sqr_(one.data(), other.data(), static_cast<int>(one.size()));
}

void keep_deviations(std::span<Appearance> images) {
  constexpr float kRounding = 1e-4F;
  Appearance sum{};
  for (const Appearance& one : images) add_to(sum, one);
  for (Appearance& one : images) {
    add_to(one, sum, -1 / static_cast<float>(images.size()));
    const float length = std::sqrt(scalar_product(one, one));
    for (float& number : one) number = length > kRounding ? number / length : 0;
  }
}

}  // namespace frag
