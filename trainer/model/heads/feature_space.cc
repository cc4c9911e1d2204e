// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/feature_space.h"

#include <ATen/CPUGeneratorImpl.h>
#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "libfrag/base/random.h"
#include "libfrag/base/stop.h"
#include "trainer/model/heads/standardised.h"

namespace frag::trainer {
namespace {

constexpr std::int64_t kSpaceComponents = 512;
constexpr double kSpacePenalty = 0.1;  // per feature, as the usual head of `auto` has it
constexpr int kClusterSteps = 25;

at::Tensor points_over(const std::vector<float>& numbers, std::int64_t rows) {
  return at::from_blob(const_cast<float*>(numbers.data()),  // NOLINT: only read
                       {rows, std::ssize(numbers) / rows});
}

at::Tensor distances_to(const at::Tensor& points, const at::Tensor& centres) {
  return (points.square().sum(1, true) + centres.square().sum(1) - 2 * points.mm(centres.t()))
      .clamp_min(0);
}

// By k-means++ (Arthur and Vassilvitskii 2007).
at::Tensor first_centres(const at::Tensor& points, std::size_t count, std::uint64_t seed) {
  SplitMix64 random(seed);
  std::vector<at::Tensor> centres;
  at::Tensor chances = at::ones({points.size(0)}, at::kDouble);
  while (centres.size() < count) {
    const at::Tensor sums = chances.cumsum(0);
    const auto item = (sums < random.uniform() * sums[-1]).sum().item<std::int64_t>();
    centres.push_back(points.narrow(0, item, 1));
    const at::Tensor distances = distances_to(points, centres.back()).flatten().to(at::kDouble);
    chances = centres.size() == 1 ? distances : at::minimum(chances, distances);
  }
  return at::cat(centres);
}

}  // namespace

FeatureSpace::FeatureSpace(std::span<const Bags> scales, std::size_t items)
    : items_(static_cast<std::int64_t>(items)) {
  at::Tensor z = standardised_means(scales, items);
  z /= std::sqrt(static_cast<double>(z.size(1)));
  if (z.size(1) > kSpaceComponents) {  // by subspace iteration; with few items, nothing is lost
    at::Tensor along =
        at::randn({items_, std::min(items_, kSpaceComponents)}, at::detail::createCPUGenerator(1));
    for (int i = 0; i < 2; ++i) along = z.mm(std::get<0>(at::linalg_qr(z.t().mm(along))));
    z = along;
  }
  points_ = floats_in(z);
}

Clusters FeatureSpace::clusters(std::size_t count, std::uint64_t seed) const {
  const at::Tensor points = points_over(points_, items_);
  at::Tensor centres = first_centres(points, count, seed), distances, nearest, sizes;
  for (int step = 0; step < kClusterSteps; ++step) {
    throw_if_stopped();
    std::tie(distances, nearest) = distances_to(points, centres).min(1);
    sizes = at::bincount(nearest, {}, centres.size(0));
    centres =
        at::zeros_like(centres).index_add_(0, nearest, points) / sizes.clamp_min(1).unsqueeze(1);
  }
  const at::Tensor by_size = std::get<1>(at::sort(sizes, /*stable=*/true, 0, /*descending=*/true));
  const at::Tensor numbers = by_size.argsort().index_select(0, nearest);
  const std::int64_t* first = numbers.data_ptr<std::int64_t>();
  return {{first, first + items_}, floats_in(distances)};
}

std::vector<float> FeatureSpace::scores(const Labels& labels, const ItemRows& rows) const {
  const std::vector<std::int64_t> places(rows.begin(), rows.end());
  std::vector<std::int64_t> classes(rows.size());
  std::ranges::transform(rows, classes.begin(),
                         [&](std::uint32_t row) { return labels.of_items[row]; });
  const at::Tensor points = points_over(points_, items_);
  const at::Tensor known = points.index_select(0, at::tensor(places));
  const at::Tensor weights = at::tensor(labels.weights(rows)).unsqueeze(1);
  const at::Tensor mean = (known * weights).mean(0);
  const at::Tensor x = (known - mean) * weights.sqrt();
  const at::Tensor y =
      at::one_hot(at::tensor(classes), static_cast<std::int64_t>(labels.classes)) * weights.sqrt();
  const at::Tensor system = x.t().mm(x).to(at::kDouble);
  system.diagonal().add_(kSpacePenalty);
  const at::Tensor head =
      at::cholesky_solve(x.t().mm(y).to(at::kDouble), at::linalg_cholesky(system)).to(at::kFloat);
  return floats_in(points.mm(head) - at::matmul(mean, head));
}

}  // namespace frag::trainer
