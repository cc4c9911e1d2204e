// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/overlap_search.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>
#include <opencv2/imgproc.hpp>

#include "libfrag/similarity/rotation_search.h"

namespace frag {
namespace {

constexpr int kFewestSharedCells = 16;  // of 256
constexpr double kCorrelationOfCells = 0.6, kShareOfCells = 0.7;

using Positions = std::vector<std::uint32_t>;

cv::Mat detail_of(const View& view) {
  cv::Mat detail;
  cv::Mat(view.detail).reshape(1, View::kEdge).convertTo(detail, CV_32F);
  return detail;
}

// From the samples of a view to the places of keypoints.
cv::Matx33d places_of_samples(const Keypoints& image) {
  const double x = image.width / View::kEdge, y = image.height / View::kEdge;
  return {x, 0, (x - image.width) / 2, 0, y, (y - image.height) / 2, 0, 0, 1};
}

// The other image's detail at each sample of this one; 0 outside of it.
cv::Mat laid_on(const SearchedImage& image, const SearchedImage& other, const Overlay& overlay) {
  const double cosine = overlay.factor.real(), sine = overlay.factor.imag();
  const double side = overlay.mirrored ? -1 : 1;
  const cv::Matx33d similarity(side * cosine, -sine, overlay.move.real(), side * sine, cosine,
                               overlay.move.imag(), 0, 0, 1);
  const cv::Matx33d map =
      places_of_samples(other.keypoints).inv() * similarity * places_of_samples(image.keypoints);
  cv::Mat laid;
  cv::warpAffine(detail_of(other.view), laid, map.get_minor<2, 3>(0, 0), {View::kEdge, View::kEdge},
                 cv::INTER_LINEAR | cv::WARP_INVERSE_MAP);
  return laid;
}

// Scale bars and dirt stay in place. find_same_views() can tell them from a copy.
bool stays_in_place(const Overlay& overlay) {
  constexpr double kSlight = 0.015;
  return !overlay.mirrored && std::abs(overlay.factor - 1.0) < kSlight &&
         std::abs(overlay.move) < kSlight;
}

// Straight stripes fit any others of their width, so their agreement proves nothing.
// Products of the slopes of both cells give a structure tensor without their noise.
bool share_stripes(const cv::Mat& a, const cv::Mat& b) {
  constexpr double kCoherence = 0.9;
  const auto slopes_of = [](const cv::Mat& cell) {
    std::array<cv::Mat, 2> slopes;
    cv::Scharr(cell, slopes[0], CV_32F, 1, 0);
    cv::Scharr(cell, slopes[1], CV_32F, 0, 1);
    return slopes;
  };
  const auto [ax, ay] = slopes_of(a);
  const auto [bx, by] = slopes_of(b);
  const double xx = ax.dot(bx), yy = ay.dot(by);
  return std::hypot(xx - yy, ax.dot(by) + ay.dot(bx)) > kCoherence * (xx + yy);
}

bool shares_detail(const SearchedImage& image, const SearchedImage& other, const Overlay& overlay,
                   double least_cover) {
  constexpr double kLeastSquares = View::kCell * View::kCell * kLeastDetail * kLeastDetail;
  const cv::Mat own = detail_of(image.view), laid = laid_on(image, other, overlay);
  int detailed = 0, compared = 0, agreed = 0, striped = 0;
  for (int y = 0; y < View::kEdge; y += View::kCell) {
    for (int x = 0; x < View::kEdge; x += View::kCell) {
      const cv::Rect cell(x, y, View::kCell, View::kCell);
      const cv::Mat a = own(cell), b = laid(cell);
      const double aa = a.dot(a), bb = b.dot(b);
      detailed += aa >= kLeastSquares ? 1 : 0;
      if (std::min(aa, bb) < kLeastSquares) continue;
      ++compared;
      if (a.dot(b) < kCorrelationOfCells * std::sqrt(aa * bb)) continue;
      ++agreed;
      striped += share_stripes(a, b) ? 1 : 0;
    }
  }
  return agreed >= kFewestSharedCells && agreed >= kShareOfCells * compared &&
         2 * striped < agreed && compared >= least_cover * detailed;
}

// The classes of `part`; of one class, its halves along the first principal component.
std::vector<Positions> divided(std::span<const SearchedImage> images, Positions part) {
  std::map<std::uint32_t, Positions> classes;
  for (const std::uint32_t i : part) classes[images[i].class_number].push_back(i);
  std::vector<Positions> parts;
  for (auto& [number, members] : classes) parts.push_back(std::move(members));
  if (parts.size() > 1) return parts;
  cv::Mat rows;
  for (const std::uint32_t i : part) rows.push_back(cv::Mat(images[i].appearance).reshape(1, 1));
  const cv::PCA components(rows, cv::noArray(), cv::PCA::DATA_AS_ROW, 1);
  Appearance axis{};
  std::copy_n(components.eigenvectors.ptr<float>(), axis.size(), axis.begin());
  std::ranges::stable_sort(
      part, {}, [&](std::uint32_t i) { return scalar_product(images[i].appearance, axis); });
  const auto middle = part.begin() + std::ssize(part) / 2;
  return {{part.begin(), middle}, {middle, part.end()}};
}

}  // namespace

std::vector<std::pair<std::uint32_t, std::uint32_t>> find_overlaps(
    std::span<const SearchedImage> images, std::size_t at_once, double least_cover) {
  std::vector<std::pair<std::uint32_t, std::uint32_t>> pairs;
  std::vector<Positions> waiting{Positions(images.size())};
  std::iota(waiting[0].begin(), waiting[0].end(), 0);
  Progress progress("overlap", images.size(), "images");
  while (!waiting.empty()) {
    const Positions part = std::move(waiting.back());
    waiting.pop_back();
    if (part.size() > at_once) {
      for (Positions& smaller : divided(images, part)) waiting.push_back(std::move(smaller));
      continue;
    }
    if (std::ranges::none_of(part, [&](std::uint32_t i) { return images[i].is_new; })) {
      progress.add(part.size());
      continue;
    }
    Borrowed<Keypoints> keypoints;
    for (const std::uint32_t i : part) keypoints.add(images[i].keypoints);
    const auto is_confirmed = [&](const Overlay& overlay, const RotatedPair&) {
      return !stays_in_place(overlay) &&
             shares_detail(images[part[overlay.image]], images[part[overlay.other]], overlay,
                           least_cover);
    };
    const auto is_new = [&](std::uint32_t i) { return images[part[i]].is_new; };
    for (const RotatedPair& pair : find_overlays(keypoints, is_confirmed, progress, is_new))
      pairs.emplace_back(std::minmax(part[pair.first], part[pair.second]));
  }
  std::ranges::sort(pairs);
  return pairs;
}

}  // namespace frag
