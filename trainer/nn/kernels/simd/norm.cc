// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/simd/norm.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <vector>

#include "trainer/nn/kernels/simd/norm_loops.h"
#include "trainer/nn/kernels/simd/winograd_loops.h"

namespace frag::vectors {
namespace {

// Floats add up this many rows, and doubles their sums.
constexpr std::int64_t kRowsPerSum = 256;

struct ChannelSums {
  std::vector<double> first, second;
};

ChannelSums pass_over_all(NormPass pass, const Norm& norm, const NormRows& numbers,
                          const Threads& threads) {
  const std::int64_t parts = (norm.rows + kRowsPerSum - 1) / kRowsPerSum, channels = norm.channels;
  std::vector<float> sums(parts * 2 * channels);
  threads.share(parts, [&](std::int64_t begin, std::int64_t end) {
    for (std::int64_t part = begin; part < end; ++part) {
      NormRows rows = numbers;
      rows.begin = part * kRowsPerSum;
      rows.end = std::min(norm.rows, rows.begin + kRowsPerSum);
      rows.first_sums = &sums[part * 2 * channels];
      rows.second_sums = rows.first_sums + channels;
      pass_over(pass, norm, rows);
    }
  });
  ChannelSums total{std::vector<double>(channels), std::vector<double>(channels)};
  for (std::int64_t part = 0; part < parts; ++part) {
    for (std::int64_t c = 0; c < channels; ++c) {
      total.first[c] += sums[part * 2 * channels + c];
      total.second[c] += sums[(part * 2 + 1) * channels + c];
    }
  }
  return total;
}

// Near the mean, so that the terms of the variance do not cancel.
std::vector<float> rough_mean(const Norm& norm) {
  constexpr std::int64_t kRows = 16;
  std::vector<float> mean(norm.channels);
  for (std::int64_t i = 0; i < kRows; ++i) {
    const std::int64_t first = (2 * i + 1) * norm.rows / (2 * kRows) * norm.channels;
    for (std::int64_t c = 0; c < norm.channels; ++c) {
      const float x =
          norm.bfloat16
              ? std::bit_cast<float>(
                    std::uint32_t{static_cast<const std::uint16_t*>(norm.x)[first + c]} << 16)
              : static_cast<const float*>(norm.x)[first + c];
      mean[c] += x / kRows;
    }
  }
  return mean;
}

double inverse_deviation(const Norm& norm, std::int64_t channel) {
  return 1 / std::sqrt(norm.variance[channel] + norm.epsilon);
}

std::vector<float> scales_of(const Norm& norm) {
  std::vector<float> scales(norm.channels);
  for (std::int64_t c = 0; c < norm.channels; ++c)
    scales[c] = static_cast<float>(norm.weight[c] * inverse_deviation(norm, c));
  return scales;
}

}  // namespace

void normalise(const Norm& norm, void* y, const Threads& threads) {
  const std::vector<float> centre = rough_mean(norm);
  const ChannelSums sums =
      pass_over_all(NormPass::moments, norm, {.centre = centre.data()}, threads);
  const auto rows = static_cast<double>(norm.rows);
  for (std::int64_t c = 0; c < norm.channels; ++c) {
    const double offset = sums.first[c] / rows;
    norm.mean[c] = static_cast<float>(centre[c] + offset);
    norm.variance[c] = static_cast<float>(std::max(sums.second[c] / rows - offset * offset, 0.0));
  }
  const std::vector<float> scales = scales_of(norm);
  pass_over_all(NormPass::result, norm,
                {.centre = norm.mean, .scale = scales.data(), .bias = norm.bias, .out = y},
                threads);
}

void norm_gradients(const Norm& norm, const NormGradients& gradients, const Threads& threads) {
  const std::vector<float> scales = scales_of(norm);
  NormRows numbers{.centre = norm.mean,
                   .scale = scales.data(),
                   .bias = norm.bias,
                   .in = gradients.of_y,
                   .out = gradients.of_x};
  const ChannelSums sums = pass_over_all(NormPass::gradient, norm, numbers, threads);
  // x also acts through the mean and the variance.
  const auto rows = static_cast<double>(norm.rows);
  std::vector<float> shifts(norm.channels), slopes(norm.channels);
  for (std::int64_t c = 0; c < norm.channels; ++c) {
    const double inverse = inverse_deviation(norm, c);
    gradients.of_bias[c] = static_cast<float>(sums.first[c]);
    gradients.of_weight[c] = static_cast<float>(sums.second[c] * inverse);
    shifts[c] = static_cast<float>(-scales[c] * sums.first[c] / rows);
    slopes[c] = static_cast<float>(-scales[c] * sums.second[c] * inverse * inverse / rows);
  }
  numbers.bias = shifts.data();
  numbers.slope = slopes.data();
  pass_over_all(NormPass::correction, norm, numbers, threads);
}

void gelu(const float* x, std::int64_t count, float* y, const Threads& threads) {
  using Row = std::array<float, kChannelStep>;
  Row zeros{}, ones, last{};
  ones.fill(1);
  const auto activate = [&](const float* from, std::int64_t rows, float* to) {
    const Norm norm{.rows = rows, .channels = kChannelStep, .after = AfterNorm::gelu, .x = from};
    pass_over_all(NormPass::result, norm,
                  {.centre = zeros.data(), .scale = ones.data(), .bias = zeros.data(), .out = to},
                  threads);
  };
  const std::int64_t rest = count % kChannelStep, whole = count - rest;
  activate(x, whole / kChannelStep, y);
  std::copy_n(x + whole, rest, last.data());
  activate(last.data(), 1, last.data());
  std::copy_n(last.data(), rest, y + whole);
}

}  // namespace frag::vectors
