// SPDX-License-Identifier: Apache-2.0
//
// Whether a network's confidence matches its accuracy. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/evaluation/metrics/probabilities.h"

namespace frag::trainer {

inline constexpr std::size_t kCalibrationBins = 15;

// The fragments whose largest probability lies in (b / 15, (b + 1) / 15]; bin 0 includes 0.
struct CalibrationBin {
  std::uint64_t fragments = 0;
  double confidence = 0;  // mean of their largest probabilities; 0 without fragments
  double accuracy = 0;    // share predicted correctly; 0 without fragments
};

struct Calibration {
  // Expected calibration error: sum over bins of fragments / all * |accuracy - confidence|, in [0,
  // 1] (Guo, Pleiss, Sun and Weinberger, "On calibration of modern neural networks", 2017); 0
  // without fragments.
  double error = 0;
  std::vector<CalibrationBin> bins{};  // kCalibrationBins bins
};

// `truth` holds one class number per row. Throws Errc::internal if the numbers of rows differ.
Calibration calibration(std::span<const std::uint32_t> truth, const Probabilities& probabilities);

// The cross entropy of one row of scores times `factor`, and its derivative by that. The share
// `doubt` of the target is spread over all classes.
struct ScaledLoss {
  double loss = 0, slope = 0;
};
ScaledLoss scaled_loss(std::span<const float> scores, std::uint32_t truth, double factor,
                       double doubt = 0);

// The temperature that gives the lowest cross entropy if logits are divided by it (the same paper),
// in [1, 100]: below 1, a few easy fragments would make a network certain. `logits` are [n,
// classes] row by row, of fragments that the network was not trained on.
double fitted_temperature(std::span<const float> logits, std::size_t classes,
                          std::span<const std::uint32_t> truth);

}  // namespace frag::trainer
