// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/class_looks.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <opencv2/imgproc.hpp>

#include "libfrag/image/label_image.h"
#include "libfrag/image/mat.h"

namespace frag::trainer {

void ClassLooks::add(const Image& pixels, const Image& classes) {
  constexpr int kInset = 2;  // a boundary blurs that far
  const cv::Mat map = as_mat(classes),
                square = cv::Mat::ones(2 * kInset + 1, 2 * kInset + 1, CV_8U);
  cv::Mat levels, lowest, highest;
  as_mat(pixels).convertTo(levels, CV_32F, 1.0 / ((1 << pixels.bits()) - 1));
  cv::erode(map, lowest, square);
  cv::dilate(map, highest, square);
  const std::ptrdiff_t channels = levels.channels(), down = channels * levels.cols;
  for (int y = kInset; y < map.rows - kInset; ++y) {
    for (int x = kInset; x < map.cols - kInset; ++x) {
      const std::size_t number = map.at<std::uint8_t>(y, x);
      if (number == kUnlabelled) continue;
      const bool is_rim = lowest.at<std::uint8_t>(y, x) != highest.at<std::uint8_t>(y, x);
      if (2 * number >= sums_.size()) sums_.resize(2 * number + 2);
      Sums& own = sums_[2 * number + (is_rim ? 1 : 0)];
      ++own.area;
      own.levels.resize(kPerChannel * static_cast<std::size_t>(channels));
      const float* at = levels.ptr<float>(y, x);
      for (auto sum = own.levels.begin(); sum != own.levels.end(); sum += kPerChannel, ++at) {
        sum[0] += *at;
        sum[1] += *at * *at;
        sum[2] += std::abs(at[channels] - *at) + std::abs(at[down] - *at);
        sum[3] += std::abs(at[channels] - at[-2 * channels]) + std::abs(at[down] - at[-2 * down]);
      }
    }
  }
}

void ClassLooks::add(const ClassLooks& more) {
  sums_.resize(std::max(sums_.size(), more.sums_.size()));
  for (std::size_t c = 0; c < more.sums_.size(); ++c) {
    Sums& own = sums_[c];
    own.area += more.sums_[c].area;
    own.levels.resize(std::max(own.levels.size(), more.sums_[c].levels.size()));
    std::ranges::transform(more.sums_[c].levels, own.levels, own.levels.begin(), std::plus());
  }
}

std::vector<float> ClassLooks::table(std::size_t classes) const {
  constexpr double kLeastPixels = 50;
  double area = 0;
  std::size_t width = 1;
  for (const Sums& one : sums_) {
    area += one.area;
    width = std::max(width, 1 + one.levels.size());
  }
  std::vector<double> rows;
  for (std::size_t c = 0; c < 2 * classes; ++c) {
    const Sums own = c < sums_.size() ? sums_[c] : Sums();
    rows.push_back(own.area / std::max(1.0, area));
    for (std::size_t i = 0; i < own.levels.size() && own.area >= kLeastPixels; i += kPerChannel) {
      const auto mean = [&](std::size_t k) { return own.levels[i + k] / own.area; };
      rows.insert(rows.end(), {mean(0), std::sqrt(std::max(0.0, mean(1) - mean(0) * mean(0))),
                               mean(2) / 2, mean(3) / 2});
    }
    rows.resize((c + 1) * width, -1);
  }
  return {rows.begin(), rows.end()};
}

double distance_of_looks(const std::vector<float>& own, const std::vector<float>& trained,
                         std::size_t classes) {
  constexpr double kOtherShare = 1.25, kNoticeableShare = 0.02;
  constexpr double kOfDeviation = 0.25, kRounding = 0.005;
  const std::size_t width = own.size() / classes / 2;
  if (own.size() != trained.size() || width < 2) return HUGE_VAL;
  bool has_other_shares = false;
  for (std::size_t inside = 0; inside < own.size(); inside += 2 * width) {
    const float now = own[inside] + own[inside + width],
                then = trained[inside] + trained[inside + width];
    has_other_shares |= std::max(now, then) > kOtherShare * std::min(now, then);
    // A class that has grown by thinner regions may have taken scratches or dust.
    if (now > then && kOtherShare * own[inside] * then < trained[inside] * now) return HUGE_VAL;
  }
  double distance = 0;
  for (std::size_t first = 0; first < own.size(); first += width) {
    const float *now = &own[first], *then = &trained[first];
    if (now[1] < 0 || then[1] < 0) {
      distance = std::max(distance, *now / kNoticeableShare);
      continue;
    }
    for (std::size_t i = 1; i < width; ++i) {
      const bool is_mean = i % ClassLooks::kPerChannel == 1;
      const double tolerance = kOfDeviation * then[is_mean ? i + 1 : i] + kRounding;
      distance = std::max(distance, std::abs(now[i] - then[i]) / tolerance);
    }
  }
  return has_other_shares ? distance : HUGE_VAL;
}

}  // namespace frag::trainer
