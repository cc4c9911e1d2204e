// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/parts/even_area.h"

#include <algorithm>
#include <opencv2/imgproc.hpp>
#include <span>

#include "libfrag/image/mat.h"

namespace frag::trainer {
namespace {

// Cells of this edge calm the noise, but still show a membrane or a small pore.
constexpr int kEvenCell = 4;
// They may differ from their mean by this share of the levels of training.
constexpr double kShareOfEvenLevels = 0.1;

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

EvenArea::EvenArea(const ModelCard& card)
    : tolerance_(card.levels ? kShareOfEvenLevels * (card.levels->high - card.levels->low) : 0) {}

std::optional<std::vector<EvenArea::Spot>> EvenArea::add(std::size_t piece, const Image& image,
                                                         const Box& box, std::size_t most_specks) {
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
  return specks;
}

std::vector<EvenArea::Spot> EvenArea::samples() const {
  if (ranges_.empty()) return {};
  const Range widest = std::ranges::max(std::span(ranges_).first(ranges_.size() - 1), {},
                                        [](const Range& one) { return one.high - one.low; });
  std::vector<Spot> spots{widest.lowest, widest.highest, ranges_.back().highest};
  spots.erase(std::unique(spots.begin(), spots.end()), spots.end());
  return spots;
}

}  // namespace frag::trainer
