// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/simd/norm.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <numbers>

#include "tests/trainer/nn/kernels/simd/every_target.h"

using namespace frag::vectors;
using frag::test::random_floats;
using frag::test::relative_error;

namespace {

constexpr std::int64_t kNormRows = 700, kNormChannels = 48;

double after_norm(AfterNorm after, double z) {
  if (after == AfterNorm::gelu) return z * std::erfc(-z / std::numbers::sqrt2) / 2;
  return after == AfterNorm::relu ? std::max(z, 0.0) : z;
}

// Numbers as floats or as bfloat16.
class Stored {
 public:
  Stored(std::vector<float> numbers, bool bfloat16) : floats_(std::move(numbers)) {
    if (!bfloat16) return;
    for (const float number : floats_)
      halves_.push_back(static_cast<std::uint16_t>(std::bit_cast<std::uint32_t>(number) >> 16));
  }
  void* data() { return halves_.empty() ? static_cast<void*>(floats_.data()) : halves_.data(); }
  const std::vector<float>& floats() {
    for (std::size_t i = 0; i < halves_.size(); ++i)
      floats_[i] = std::bit_cast<float>(std::uint32_t{halves_[i]} << 16);
    return floats_;
  }

 private:
  std::vector<float> floats_;
  std::vector<std::uint16_t> halves_;
};

struct NormByDefinition {
  std::vector<double> y, of_x, of_weight, of_bias, mean, variance;

  NormByDefinition(const Norm& norm, const std::vector<float>& x, const std::vector<float>& of_y)
      : y(x.size()), of_x(x.size()) {
    for (std::int64_t c = 0; c < norm.channels; ++c) add_channel(norm, x, of_y, c);
  }

  void add_channel(const Norm& norm, const std::vector<float>& x, const std::vector<float>& of_y,
                   std::int64_t c) {
    const auto mean_of = [&](const auto& term) {
      double sum = 0;
      for (std::size_t i = c; i < x.size(); i += norm.channels) sum += term(i);
      return sum / kNormRows;
    };
    mean.push_back(mean_of([&](auto i) { return x[i]; }));
    variance.push_back(mean_of([&](auto i) { return std::pow(x[i] - mean[c], 2); }));
    const double deviation = std::sqrt(variance[c] + norm.epsilon);
    const auto unit = [&](auto i) { return (x[i] - mean[c]) / deviation; };
    const auto result = [&](auto i, double step) {
      return after_norm(norm.after, unit(i) * norm.weight[c] + norm.bias[c] + step);
    };
    const auto of_z = [&](auto i) { return of_y[i] * (result(i, 1e-7) - result(i, -1e-7)) / 2e-7; };
    const double shift = mean_of(of_z), slope = mean_of([&](auto i) { return of_z(i) * unit(i); });
    of_bias.push_back(shift * kNormRows);
    of_weight.push_back(slope * kNormRows);
    for (std::size_t i = c; i < x.size(); i += norm.channels) {
      y[i] = result(i, 0);
      of_x[i] = norm.weight[c] / deviation * (of_z(i) - shift - slope * unit(i));
    }
  }
};

void check_norm(AfterNorm after, bool bfloat16, float offset, const Threads& threads) {
  std::vector<float> numbers = random_floats(kNormRows * kNormChannels, 1);
  for (float& number : numbers) number += offset;
  Stored x(numbers, bfloat16), y(numbers, bfloat16), of_x(numbers, bfloat16);
  Stored of_y(random_floats(std::ssize(numbers), 2), bfloat16);
  const std::vector<float> weight = random_floats(kNormChannels, 3);
  const std::vector<float> bias = random_floats(kNormChannels, 4);
  std::vector<float> mean(kNormChannels), variance = mean, of_weight = mean, of_bias = mean;
  const Norm norm{kNormRows, kNormChannels, bfloat16,    after,       1e-3,
                  x.data(),  weight.data(), bias.data(), mean.data(), variance.data()};
  normalise(norm, y.data(), threads);
  norm_gradients(norm, {of_y.data(), of_x.data(), of_weight.data(), of_bias.data()}, threads);

  const NormByDefinition wanted(norm, x.floats(), of_y.floats());
  const double most = bfloat16 ? 3e-3 : 2e-6 * (1 + offset);
  CHECK(relative_error(mean, wanted.mean) < 2e-6);
  CHECK(relative_error(variance, wanted.variance) < 2e-6);
  CHECK(relative_error(y.floats(), wanted.y) < most);
  CHECK(relative_error(of_x.floats(), wanted.of_x) < most);
  CHECK(relative_error(of_weight, wanted.of_weight) < most);
  CHECK(relative_error(of_bias, wanted.of_bias) < most);
}

}  // namespace

TEST_CASE("a norm with its activation follows the definition, and so do its gradients") {
  const AfterNorm after = GENERATE(AfterNorm::nothing, AfterNorm::relu, AfterNorm::gelu);
  const bool bfloat16 = GENERATE(false, true);
  frag::test::with_every_target([&] { check_norm(after, bfloat16, 0.5, {}); });
  check_norm(after, bfloat16, 0.5, frag::test::two_threads());
}

TEST_CASE("a large mean does not spoil the variance") {
  check_norm(AfterNorm::nothing, false, 1000, {});
}

TEST_CASE("GELU is right near 0 and far from it, for any number of values") {
  std::vector<float> x{-1e30F, 1e30F};
  for (int i = -1200; i <= 1200; ++i) x.push_back(static_cast<float>(i) / 100);
  frag::test::with_every_target([&] {
    std::vector<float> y(x.size());
    gelu(x.data(), std::ssize(x), y.data(), {});
    double worst = 0;
    for (std::size_t i = 0; i < x.size(); ++i) {
      const double error = std::abs(y[i] - after_norm(AfterNorm::gelu, x[i]));
      worst = std::max(worst, error / std::max(1.0F, std::abs(x[i])));
    }
    CHECK(worst < 1e-6);
    const float not_a_number = std::numeric_limits<float>::quiet_NaN();
    gelu(&not_a_number, 1, y.data(), {});
    CHECK(std::isnan(y[0]));
  });
}
