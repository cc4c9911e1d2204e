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
// They may differ by this share of the levels of training.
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

bool EvenArea::add(std::size_t piece, const Image& image, const Box& box) {
  if (tolerance_ <= 0 || std::min(box.width, box.height) < kEvenCell) return false;
  const cv::Mat pixels =
      as_mat(image)(cv::Rect(static_cast<int>(box.x), static_cast<int>(box.y),
                             static_cast<int>(box.width) / kEvenCell * kEvenCell,
                             static_cast<int>(box.height) / kEvenCell * kEvenCell));
  const auto spot_at = [&](const cv::Point2l& cell) {
    return Spot{piece, box.x + cell.x * kEvenCell, box.y + cell.y * kEvenCell};
  };
  std::vector<Range> ranges;
  const auto stays_even = [&](const cv::Mat& cells) {
    double low = 0, high = 0;
    cv::Point lowest, highest;
    cv::minMaxLoc(cells, &low, &high, &lowest, &highest);
    Range range = ranges_.empty() ? Range{low, high, {}, {}} : ranges_[ranges.size()];
    if (low <= range.low) range = {low, range.high, spot_at(lowest), range.highest};
    if (high >= range.high) range = {range.low, high, range.lowest, spot_at(highest)};
    ranges.push_back(range);
    return range.high - range.low <= tolerance_ * levels_per_unit(image.bits());
  };
  for (const cv::Mat& cells : means_of_cells(pixels)) {
    if (!stays_even(cells)) return false;
  }
  if (!stays_even(roughness_of_cells(pixels))) return false;
  ranges_ = std::move(ranges);
  return true;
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
