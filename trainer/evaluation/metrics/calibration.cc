// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/calibration.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/error.h"

namespace frag::trainer {
namespace {

std::size_t bin_of(double confidence) {
  const double place = std::ceil(confidence * static_cast<double>(kCalibrationBins)) - 1.0;
  return static_cast<std::size_t>(
      std::clamp(place, 0.0, static_cast<double>(kCalibrationBins - 1)));
}

}  // namespace

ScaledLoss scaled_loss(std::span<const float> scores, std::uint32_t truth, double factor,
                       double doubt) {
  const double largest = std::ranges::max(scores);
  double sum = 0, expected = 0, target = (1 - doubt) * scores[truth];
  for (const double score : scores) {
    const double odds = std::exp(factor * (score - largest));
    sum += odds;
    expected += odds * score;
    target += doubt * score / static_cast<double>(scores.size());
  }
  return {std::log(sum) + factor * (largest - target), expected / sum - target};
}

double fitted_temperature(std::span<const float> logits, std::size_t classes,
                          std::span<const std::uint32_t> truth) {
  // The cross entropy is convex in the inverse temperature, so its slope changes sign once.
  double low = 1, high = 100;
  while (high / low > 1.0001) {
    const double middle = std::sqrt(low * high);
    double sum = 0;
    for (std::size_t i = 0; i < truth.size(); ++i)
      sum += scaled_loss(logits.subspan(i * classes, classes), truth[i], 1 / middle).slope;
    (sum > 0 ? low : high) = middle;
  }
  return low;
}

Calibration calibration(std::span<const std::uint32_t> truth, const Probabilities& probabilities) {
  if (truth.size() != probabilities.size()) {
    throw Error(Errc::internal, "truths and probabilities differ in number");
  }
  Calibration result{.bins = std::vector<CalibrationBin>(kCalibrationBins)};
  const std::vector<std::uint32_t> predicted = most_probable(probabilities);
  for (std::size_t i = 0; i < truth.size(); ++i) {
    const auto confidence = static_cast<double>(probabilities.row(i)[predicted[i]]);
    CalibrationBin& bin = result.bins[bin_of(confidence)];
    ++bin.fragments;
    bin.confidence += confidence;
    bin.accuracy += predicted[i] == truth[i] ? 1.0 : 0.0;
  }
  for (CalibrationBin& bin : result.bins) {
    if (bin.fragments == 0) continue;
    result.error += std::abs(bin.accuracy - bin.confidence) / static_cast<double>(truth.size());
    bin.confidence /= static_cast<double>(bin.fragments);
    bin.accuracy /= static_cast<double>(bin.fragments);
  }
  return result;
}

}  // namespace frag::trainer
