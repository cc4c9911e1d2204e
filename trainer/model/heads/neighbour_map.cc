// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/neighbour_map.h"

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <tuple>

#include "libfrag/base/random.h"
#include "libfrag/base/stop.h"
#include "trainer/model/heads/standardised.h"

namespace frag::trainer {
namespace {

at::Tensor squared_distances(const at::Tensor& some, const at::Tensor& others) {
  const at::Tensor products = some.mm(others.t());
  return (some.square().sum(1, true) + others.square().sum(1) - 2 * products).clamp_min(0);
}

// How likely each pair is to be neighbours. Each row's bell is as wide as the perplexity asks.
at::Tensor neighbourhoods(const at::Tensor& features) {
  const std::int64_t count = features.size(0);
  const double entropy = std::log(std::clamp(static_cast<double>(count - 1) / 3, 1.0, 30.0));
  at::Tensor distances = squared_distances(features, features);
  distances /= distances.mean() + 1e-12;
  distances.fill_diagonal_(1e12);
  at::Tensor sharpness = at::zeros({count, 1}), rows;  // its logarithm, by bisection
  for (int halvings = 0; halvings < 16; ++halvings) {
    const at::Tensor logs = at::log_softmax(-distances * sharpness.exp(), 1);
    rows = logs.exp();
    sharpness += (-(rows * logs).sum(1, true) - entropy).sign() * std::ldexp(6.0, -halvings);
  }
  return (rows + rows.t()) / (2 * count);
}

// The first two principal components, so that the result needs no random numbers.
at::Tensor first_places(const at::Tensor& features) {
  const at::Tensor centred = (features - features.mean(0, true)).to(at::kDouble);
  const at::Tensor vectors = std::get<1>(at::linalg_eigh(centred.mm(centred.t())));
  return 1e-3 * vectors.narrow(1, features.size(0) - 2, 2).to(at::kFloat).contiguous();
}

at::Tensor laid_out(const at::Tensor& features) {
  constexpr int kSteps = 400, kEarlySteps = 100;
  constexpr double kExaggeration = 8;
  const at::Tensor wanted = neighbourhoods(features);
  const double rate = static_cast<double>(features.size(0)) / kExaggeration;
  at::Tensor places = first_places(features);
  at::Tensor velocity = at::zeros_like(places);
  for (int step = 0; step < kSteps; ++step) {
    throw_if_stopped();
    const bool is_early = step < kEarlySteps;
    at::Tensor near = squared_distances(places, places).add_(1).reciprocal_();
    near.fill_diagonal_(0);
    const at::Tensor pull = (wanted * (is_early ? kExaggeration : 1) - near / near.sum()) * near;
    const at::Tensor gradient = pull.sum(1, true) * places - pull.mm(places);
    velocity = (is_early ? 0.5 : 0.8) * velocity - (is_early ? 1 : 4) * rate * gradient;
    places += velocity;
    places -= places.mean(0, true);
  }
  return places;
}

// Ascending, but scattered: a stride could miss one kind of item, such as one page of each stack.
at::Tensor landmarks_among(std::size_t items) {
  std::vector<std::int64_t> order(items);
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, {},
                    [](std::int64_t item) { return mix64(static_cast<std::uint64_t>(item)); });
  order.resize(std::min(items, kMapLandmarks));
  std::ranges::sort(order);
  return at::from_blob(order.data(), {std::ssize(order)}, at::kLong).clone();
}

at::Tensor placed_among(const at::Tensor& features, const at::Tensor& landmarks,
                        const at::Tensor& places) {
  const auto [distances, nearest] = squared_distances(features, landmarks).topk(3, 1, false);
  const at::Tensor weights = at::softmax(-4 * (distances + 1e-12).log(), 1);
  return (at::embedding(places, nearest) * weights.unsqueeze(2)).sum(1);
}

}  // namespace

std::vector<float> neighbour_map(std::span<const Bags> scales, std::size_t items) {
  if (items < 2) return std::vector<float>(2 * items);
  const at::Tensor features = standardised_means(scales, items);
  const at::Tensor chosen = landmarks_among(items);
  const at::Tensor landmarks = features.index_select(0, chosen);
  at::Tensor places = laid_out(landmarks);
  if (items > kMapLandmarks)
    places = placed_among(features, landmarks, places).index_copy(0, chosen, places);
  places -= places.amin(0, true);
  return floats_in(places / (places.max() + 1e-12));
}

}  // namespace frag::trainer
