// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/training/mixing.h"

#include <ATen/Functions.h>

#include <algorithm>
#include <cmath>
#include <random>

#include "libfrag/base/random.h"

namespace frag::trainer {
namespace {

// From Beta(alpha, alpha): x / (x + y) for two numbers of a gamma distribution.
double drawn_share(double alpha, std::mt19937_64& random) {
  std::gamma_distribution<double> gamma(alpha);
  const double x = gamma(random), y = gamma(random);
  return x + y > 0 ? x / (x + y) : 0.5;
}

Mixture cut(const at::Tensor& pixels, double share, std::mt19937_64& random) {
  const std::int64_t height = pixels.size(2), width = pixels.size(3);
  const double edge = std::sqrt(1 - share);
  // The rectangle lies around a random point and ends at the border.
  const auto range = [&](std::int64_t whole) {
    const auto length = static_cast<std::int64_t>(static_cast<double>(whole) * edge);
    const auto centre = std::uniform_int_distribution<std::int64_t>(0, whole - 1)(random);
    return std::pair(std::max<std::int64_t>(0, centre - length / 2),
                     std::min(whole, centre - length / 2 + length));
  };
  const auto [top, bottom] = range(height);
  const auto [left, right] = range(width);
  at::Tensor out = pixels.clone();
  const auto part = [&, top = top, bottom = bottom, left = left,
                     right = right](const at::Tensor& from) {
    return from.slice(2, top, bottom).slice(3, left, right);
  };
  part(out).copy_(part(pixels.flip(0)));
  const double replaced = static_cast<double>((bottom - top) * (right - left));
  return {out, 1 - replaced / static_cast<double>(height * width)};
}

}  // namespace

at::Tensor pasted(const at::Tensor& pixels, at::Tensor& masks, const TrainSettings& settings,
                  std::uint64_t seed) {
  if (settings.cutmix <= 0) return pixels;
  std::mt19937_64 random(mix64(seed));
  const std::int64_t rows = pixels.size(0), edge = pixels.size(2);
  const auto noise = [&](std::int64_t cells) {
    std::vector<float> numbers(static_cast<std::size_t>(rows * cells * cells));
    std::normal_distribution<float> normal;
    for (float& one : numbers) one = normal(random);
    return at::upsample_bicubic2d(
        at::tensor(numbers).view({rows, 1, cells, cells}).to(pixels.device()), {edge, edge}, true);
  };
  const auto blurred = [](const at::Tensor& x) { return at::avg_pool2d(x, 3, 1, 1, false, false); };
  const at::Tensor grey = pixels.mean(1, true).contiguous();
  const at::Tensor detail = blurred(blurred((grey - blurred(grey)).abs()));
  constexpr double kOfRipples = 0.12, kOfDetail = 0.15;
  at::Tensor field = noise(3);
  field += kOfRipples * noise(12) + kOfDetail * (detail.flip(0) - detail) / (detail.mean() + 1e-6);
  const at::Tensor is_pasted = field > 2 * drawn_share(settings.cutmix, random) - 0.5;
  masks = at::where(is_pasted.squeeze(1), masks.flip(0), masks);
  return at::lerp(pixels, pixels.flip(0), blurred(is_pasted.to(at::kFloat)))
      .contiguous(pixels.suggest_memory_format());
}

Mixture mixed(const at::Tensor& pixels, const TrainSettings& settings, std::uint64_t seed) {
  if (settings.mixup <= 0 && settings.cutmix <= 0) return {pixels};
  std::mt19937_64 random(mix64(seed));
  const bool cuts = settings.mixup <= 0 || (settings.cutmix > 0 && random() % 2 == 0);
  const double share = drawn_share(cuts ? settings.cutmix : settings.mixup, random);
  if (cuts) return cut(pixels, share, random);
  return {pixels * share + pixels.flip(0) * (1 - share), share};
}

}  // namespace frag::trainer
