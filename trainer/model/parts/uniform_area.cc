// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/parts/uniform_area.h"

#include <algorithm>
#include <cmath>
#include <opencv2/imgproc.hpp>
#include <span>

#include "libfrag/image/mat.h"

namespace frag::trainer {
namespace {

// Cells of this edge calm the noise, but still show a membrane or a small pore.
constexpr int kEvenCell = 4;
// They may differ from their mean by this share of the levels of training.
constexpr double kShareOfEvenLevels = 0.1;
// A sample stands for the squares whose mean differs from its own by this share of that.
constexpr double kShareOfSameMean = 0.1;

// A plane for each channel.
std::vector<cv::Mat> means_of_cells(const cv::Mat& pixels) {
  cv::Mat cells;
  cv::resize(pixels, cells, pixels.size() / kEvenCell, 0, 0, cv::INTER_AREA);
  std::vector<cv::Mat> planes;
  cv::split(cells, planes);
  return planes;
}

// The mean difference between neighbours, in the channel that has the largest.
cv::Mat roughness_of_cells(const cv::Mat& pixels) {
  cv::Mat steps = cv::Mat::zeros(pixels.size(), pixels.type());
  const cv::Rect inner(1, 1, pixels.cols - 1, pixels.rows - 1);
  cv::absdiff(pixels(inner), pixels(inner - inner.tl()), steps(inner));
  std::vector<cv::Mat> planes = means_of_cells(steps);
  for (const cv::Mat& plane : planes) cv::max(planes.front(), plane, planes.front());
  return planes.front();
}

}  // namespace

UniformArea::UniformArea(const ModelCard& card, std::int64_t edge_of_square)
    : tolerance_(card.levels ? kShareOfEvenLevels * (card.levels->high - card.levels->low) : 0),
      edge_of_square_(edge_of_square) {}

std::optional<std::vector<UniformArea::Spot>> UniformArea::add(std::size_t piece,
                                                               const Image& image, const Box& box,
                                                               std::size_t most_specks) {
  if (tolerance_ <= 0 || std::min(box.width, box.height) < kEvenCell) return std::nullopt;
  const double tolerance = tolerance_ * levels_per_unit(image.bits());
  const cv::Mat pixels =
      as_mat(image)(cv::Rect(static_cast<int>(box.x), static_cast<int>(box.y),
                             static_cast<int>(box.width) / kEvenCell * kEvenCell,
                             static_cast<int>(box.height) / kEvenCell * kEvenCell));
  const auto spot_at = [&](const cv::Point2l& cell) {
    return Spot{piece, box.x + cell.x * kEvenCell, box.y + cell.y * kEvenCell};
  };
  std::vector<cv::Mat> planes = means_of_cells(pixels);
  planes.push_back(roughness_of_cells(pixels));
  cv::Mat is_usual(planes.front().size(), CV_8U, cv::Scalar(UINT8_MAX));
  for (const cv::Mat& cells : planes) {
    const double mean = cv::mean(cells)[0];
    is_usual &= (cells >= mean - tolerance) & (cells <= mean + tolerance);
  }
  std::vector<Spot> specks;
  constexpr int kCells = kEdgeOfSpeck / kEvenCell;
  for (int y = 0; y < is_usual.rows; y += kCells) {
    for (int x = 0; x < is_usual.cols; x += kCells) {
      cv::Mat square = is_usual(cv::Rect(x, y, kCells, kCells) & cv::Rect({}, is_usual.size()));
      if (cv::countNonZero(square) == square.size().area()) continue;
      if (specks.size() == most_specks) return std::nullopt;
      specks.push_back(spot_at({x, y}));
      square = 0;
    }
  }
  if (cv::countNonZero(is_usual) == 0) return std::nullopt;
  std::vector<Range> ranges;
  for (const cv::Mat& cells : planes) {
    double low = 0, high = 0;
    cv::Point lowest, highest;
    cv::minMaxLoc(cells, &low, &high, &lowest, &highest, is_usual);
    Range range = ranges_.empty() ? Range{low, high, {}, {}} : ranges_[ranges.size()];
    if (low <= range.low) range = {low, range.high, spot_at(lowest), range.highest};
    if (high >= range.high) range = {range.low, high, range.lowest, spot_at(highest)};
    ranges.push_back(range);
    if (range.high - range.low > 2 * tolerance) return std::nullopt;
  }
  ranges_ = std::move(ranges);
  const int step = static_cast<int>(edge_of_square_) / kEvenCell;
  for (int y = 0; y < is_usual.rows; y += step) {
    for (int x = 0; x < is_usual.cols; x += step) {
      const cv::Rect own = cv::Rect(x, y, step, step) & cv::Rect({}, is_usual.size());
      if (cv::countNonZero(is_usual(own)) < own.area()) continue;
      Square& square = squares_.emplace_back(Square{spot_at({x, y}), {}});
      for (const cv::Mat& cells : planes)
        square.means.push_back(cv::mean(cells(own))[0] / levels_per_unit(image.bits()));
    }
  }
  return specks;
}

std::vector<UniformArea::Spot> UniformArea::samples() const {
  if (ranges_.empty()) return {};
  const Range widest = std::ranges::max(std::span(ranges_).first(ranges_.size() - 1), {},
                                        [](const Range& one) { return one.high - one.low; });
  std::vector<Spot> spots{widest.lowest, widest.highest, ranges_.back().highest};
  spots.erase(std::unique(spots.begin(), spots.end()), spots.end());
  const auto is_shown = [&](const Square& square) {
    return std::ranges::any_of(spots, [&](const Spot& one) {
      const std::int64_t x = one.x - square.corner.x, y = one.y - square.corner.y;
      return one.piece == square.corner.piece && std::min(x, y) >= 0 &&
             std::max(x, y) < edge_of_square_;
    });
  };
  for (std::size_t plane = 0; plane < ranges_.size() && !squares_.empty(); ++plane) {
    const auto mean_of = [plane](const Square& one) { return one.means[plane]; };
    const auto [lowest, highest] = std::ranges::minmax_element(squares_, {}, mean_of);
    for (const auto& extreme : {lowest, highest}) {
      const auto stands_for_it = [&](const Square& one) {
        return is_shown(one) &&
               std::abs(mean_of(one) - mean_of(*extreme)) <= kShareOfSameMean * tolerance_;
      };
      if (std::ranges::none_of(squares_, stands_for_it)) spots.push_back(extreme->corner);
    }
  }
  return spots;
}

}  // namespace frag::trainer
