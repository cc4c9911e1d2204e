// SPDX-License-Identifier: Apache-2.0
#include "trainer/sites/numbers/summed_ridge.h"

#include <algorithm>
#include <numeric>
#include <opencv2/core.hpp>

namespace frag::trainer {
namespace {

using Matrix = cv::Mat_<double>;

// One scale must have this share of the error of all: a choice from few images is noisy.
constexpr double kErrorToDropScale = 0.97;

// The moments of some folds, in the features' own unit.
struct Scatter {
  Scatter(const MomentShape& shape, std::span<const std::int64_t> numbers)
      : counts(numbers.begin(), numbers.begin() + static_cast<std::ptrdiff_t>(shape.classes)),
        means(static_cast<int>(shape.classes), static_cast<int>(shape.features()), 0.0),
        within(means.cols, means.cols, 0.0) {
    const std::int64_t* next = &numbers[shape.classes];
    Matrix weighted = means.clone();
    for (int c = 0; c < means.rows; ++c) {
      for (int j = 0; j < means.cols; ++j) {
        weighted(c, j) = static_cast<double>(*next++) / kFeatureUnit;
        means(c, j) = weighted(c, j) / std::max(1.0, counts[c]);
      }
    }
    for (int i = 0; i < within.rows; ++i) {
      for (int j = i; j < within.cols; ++j)
        within(i, j) = static_cast<double>(*next++) / (kFeatureUnit * kFeatureUnit);
    }
    cv::completeSymm(within);
    within -= weighted.t() * means;
  }

  double images() const { return std::reduce(counts.begin(), counts.end()); }
  double classes() const {
    return static_cast<double>(std::ranges::count_if(counts, [](double one) { return one > 0; }));
  }

  std::vector<double> counts;
  Matrix means;   // [classes, features]
  Matrix within;  // the sum of products of each image's distance from its class's mean
};

using ScaleHeads = std::vector<LinearHead>;  // one per scale

std::vector<double> numbers_in(const Matrix& matrix) {
  return {matrix.begin(), matrix.end()};
}

// For each penalty.
std::vector<ScaleHeads> fit_scales(const Scatter& from, const MomentShape& shape,
                                   std::span<const double> penalties) {
  const double known = std::max(1.0, from.classes());
  Matrix shares(1, from.means.rows);
  for (int c = 0; c < shares.cols; ++c) shares(c) = from.counts[c] > 0 ? 1 / known : 0;
  const Matrix centre(shares * from.means);
  Matrix apart(from.means.size(), 0.0);
  for (int c = 0; c < apart.rows; ++c) {
    if (shares(c) > 0) apart.row(c) = from.means.row(c) - centre;
  }
  std::vector<ScaleHeads> heads(penalties.size());
  const int width = static_cast<int>(shape.width);
  for (int first = 0; first < apart.cols; first += width) {
    const cv::Range scale(first, first + width);
    const Matrix wanted(apart.colRange(scale).t() * (from.images() / known));
    const Matrix products(from.within(scale, scale) + wanted * apart.colRange(scale));
    const ExampleSums sums{std::max(1.0, from.images()), numbers_in(shares),
                           numbers_in(centre.colRange(scale)), numbers_in(products),
                           numbers_in(wanted)};
    for (std::size_t i = 0; LinearHead & head : fit_ridge(sums, penalties))
      heads[i++].push_back(std::move(head));
  }
  return heads;
}

// The mean of the heads of these scales, over the features of all scales.
LinearHead of_scales(const ScaleHeads& heads, const MomentShape& shape,
                     const std::vector<std::size_t>& scales) {
  LinearHead mean{std::vector<float>(shape.classes * shape.features()),
                  std::vector<float>(shape.classes)};
  const auto count = static_cast<float>(scales.size());
  for (const std::size_t scale : scales) {
    for (std::size_t c = 0; c < shape.classes; ++c) {
      mean.bias[c] += heads[scale].bias[c] / count;
      for (std::size_t j = 0; j < shape.width; ++j) {
        mean.weight[c * shape.features() + scale * shape.width + j] =
            heads[scale].weight[c * shape.width + j] / count;
      }
    }
  }
  return mean;
}

// The squared error of held-out scores after the best common factor, so that a penalty is not
// blamed for making all scores smaller.
class HeldOutError {
 public:
  // `totals`: the images of each class in all folds.
  void add(const LinearHead& head, const Scatter& fold, const std::vector<double>& totals) {
    const Matrix weights(cv::Mat(head.weight).reshape(1, fold.means.rows));
    Matrix bias(fold.means.rows, 1, 0.0), knows = bias.clone();
    for (int c = 0; c < knows.rows; ++c) knows(c) = knows_class(head, c) ? 1 : 0;
    const double known = cv::sum(knows)[0];
    for (int c = 0; c < knows.rows; ++c) bias(c) = knows(c) > 0 ? head.bias[c] - 1 / known : 0;
    double share = 0;
    for (int c = 0; c < knows.rows && known > 1; ++c) {
      if (knows(c) == 0) continue;
      const double weight = fold.counts[c] / totals[c];
      const Matrix scores(weights * fold.means.row(c).t() + bias);
      share += weight;
      squares_ += weight * scores.dot(scores);
      products_ += weight * (scores(c) - cv::sum(scores)[0] / known);
      targets_ += weight * (1 - 1 / known);
    }
    if (share > 0) squares_ += share / fold.images() * weights.dot(weights * fold.within);
  }

  std::optional<double> value() const {
    if (targets_ == 0) return std::nullopt;
    return products_ > 0 ? 1 - products_ * products_ / (squares_ * targets_) : 1;
  }

 private:
  double squares_ = 0, products_ = 0, targets_ = 0;
};

struct RidgeCandidate {
  std::size_t penalty = 0;  // its place in the options
  std::vector<std::size_t> scales;
  double handicap = 1;
  HeldOutError error{};

  double cost() const { return error.value().value_or(1) * handicap; }
};

// The usual one first.
std::vector<RidgeCandidate> ridge_candidates(const MomentShape& shape,
                                             const RidgeOptions& options) {
  std::vector<std::size_t> all(shape.scales);
  std::iota(all.begin(), all.end(), 0);
  std::vector<RidgeCandidate> candidates;
  for (std::size_t penalty = 0; penalty < options.penalties.size(); ++penalty) {
    candidates.push_back({penalty, all});
    if (!options.may_drop_scale || all.size() < 2) continue;
    for (const std::size_t scale : all)
      candidates.push_back({penalty, {scale}, 1 / kErrorToDropScale});
  }
  return candidates;
}

Scatter without_fold(const Moments& moments, std::uint32_t left_out) {
  std::vector<std::int64_t> numbers(moments.shape().per_fold());
  for (std::uint32_t fold = 0; fold < moments.shape().folds; ++fold) {
    if (fold != left_out)
      std::ranges::transform(numbers, moments.of_fold(fold), numbers.begin(), std::plus());
  }
  return {moments.shape(), numbers};
}

}  // namespace

SummedRidge fit_summed_ridge(const Moments& moments, const RidgeOptions& options) {
  const MomentShape& shape = moments.shape();
  const Scatter all = without_fold(moments, moments.shape().folds);
  std::vector<RidgeCandidate> candidates = ridge_candidates(shape, options);
  std::vector<std::vector<ScaleHeads>> by_fold;
  for (std::uint32_t fold = 0; fold < moments.shape().folds; ++fold) {
    by_fold.push_back(fit_scales(without_fold(moments, fold), shape, options.penalties));
    const Scatter held(shape, moments.of_fold(fold));
    for (RidgeCandidate& one : candidates)
      one.error.add(of_scales(by_fold.back()[one.penalty], shape, one.scales), held, all.counts);
  }
  const RidgeCandidate& best = *std::ranges::min_element(candidates, {}, &RidgeCandidate::cost);
  SummedRidge ridge{.penalty = options.penalties[best.penalty],
                    .scales = best.scales,
                    .error = best.error.value()};
  const ScaleHeads last = fit_scales(all, shape, {&ridge.penalty, 1}).front();
  for (const std::size_t scale : best.scales) ridge.heads.push_back(last[scale]);
  for (const std::vector<ScaleHeads>& heads : by_fold)
    ridge.without_fold.push_back(of_scales(heads[best.penalty], shape, best.scales));
  return ridge;
}

}  // namespace frag::trainer
