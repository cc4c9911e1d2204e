// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/keypoints.h"

#include <algorithm>
#include <numbers>
#include <opencv2/features2d.hpp>

#include "libfrag/image/convert.h"
#include "libfrag/image/resize.h"

namespace frag {
namespace {

// SIFT takes time by area. At this size, it pairs as many overlapping micrographs as at 320 pixels.
constexpr std::int64_t kLongestEdge = 192;
constexpr int kLayersOfOctave = 3;
// Half of OpenCV's default, which leaves pale stains too few keypoints.
constexpr double kLeastContrast = 0.02;

Image reduced(const Image& image) {
  Image gray = image.bits() == 16 ? to_gray(to_8_bit(image)) : to_gray(image);
  const std::int64_t edge = std::max(gray.width(), gray.height());
  if (edge <= kLongestEdge) return gray;
  return resize_area(gray, std::max<std::int64_t>(1, gray.width() * kLongestEdge / edge),
                     std::max<std::int64_t>(1, gray.height() * kLongestEdge / edge));
}

}  // namespace

Keypoints keypoints_of(const Image& image) {
  Image small = reduced(image);
  const cv::Mat pixels(static_cast<int>(small.height()), static_cast<int>(small.width()), CV_8U,
                       small.row(0), static_cast<std::size_t>(small.stride()));
  std::vector<cv::KeyPoint> found;
  cv::Mat descriptors;
  cv::SIFT::create(Keypoints::kMost, kLayersOfOctave, kLeastContrast)
      ->detectAndCompute(pixels, {}, found, descriptors);
  if (found.size() > Keypoints::kMost) found.resize(Keypoints::kMost);  // OpenCV keeps ties
  const auto edge = static_cast<double>(std::max(small.width(), small.height()));
  const std::complex<double> centre(static_cast<double>(small.width() - 1) / 2,
                                    static_cast<double>(small.height() - 1) / 2);
  Keypoints keypoints;
  keypoints.width = static_cast<double>(small.width()) / edge;
  keypoints.height = static_cast<double>(small.height()) / edge;
  for (const cv::KeyPoint& one : found) {
    const double angle = static_cast<double>(one.angle) * std::numbers::pi / 180;
    keypoints.points.push_back({(std::complex<double>(one.pt.x, one.pt.y) - centre) / edge,
                                std::polar(static_cast<double>(one.size) / edge, angle)});
  }
  if (!found.empty()) descriptors.reshape(1, 1).convertTo(keypoints.descriptors, CV_8U);
  keypoints.descriptors.resize(found.size() * Keypoints::kNumbers);
  return keypoints;
}

// A descriptor has 4 x 4 histograms of 8 directions, all relative to the keypoint's direction. The
// mirror exchanges the two sides of that direction.
Keypoints mirror(const Keypoints& keypoints) {
  constexpr std::size_t kRows = 4, kColumns = 4, kDirections = 8;
  Keypoints mirrored = keypoints;
  for (std::size_t i = 0; i < keypoints.points.size(); ++i) {
    const auto& [at, direction] = keypoints.points[i];
    mirrored.points[i] = {-std::conj(at), -std::conj(direction)};
    const std::uint8_t* from = &keypoints.descriptors[i * Keypoints::kNumbers];
    std::uint8_t* to = &mirrored.descriptors[i * Keypoints::kNumbers];
    for (std::size_t row = 0; row < kRows; ++row) {
      for (std::size_t column = 0; column < kColumns; ++column) {
        for (std::size_t d = 0; d < kDirections; ++d)
          to[(row * kColumns + column) * kDirections + d] =
              from[((kRows - 1 - row) * kColumns + column) * kDirections +
                   (kDirections - d) % kDirections];
      }
    }
  }
  return mirrored;
}

}  // namespace frag
