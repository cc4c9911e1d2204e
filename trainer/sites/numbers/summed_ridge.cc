// SPDX-License-Identifier: Apache-2.0
#include "trainer/sites/numbers/summed_ridge.h"

#include <algorithm>
#include <numeric>
#include <opencv2/core.hpp>

#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"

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

// Scores are 1 / (classes that it knows) + weight x (features - centre).
struct Fitted {
  Matrix weight;  // [classes, features of all scales]
  Matrix centre;  // [1, features]
  std::vector<bool> knows;
};

// A head for each penalty. The weights of each scale are those that it would have alone.
std::vector<Fitted> fit_scales(const Scatter& from, const MomentShape& shape,
                               std::span<const double> penalties) {
  constexpr double kLeastShare = 0.1, kLeastDeviation = 1e-4;  // as in Standardised
  Fitted empty{{}, Matrix(1, from.means.cols, 0.0), {}};
  for (int c = 0; c < from.means.rows; ++c) {
    empty.knows.push_back(from.counts[c] > 0);
    if (empty.knows.back()) empty.centre += from.means.row(c) / from.classes();
  }
  Matrix apart(from.means.size(), 0.0);
  for (int c = 0; c < apart.rows; ++c) {
    if (empty.knows[c]) apart.row(c) = from.means.row(c) - empty.centre;
  }
  std::vector<Fitted> heads(penalties.size(), empty);
  for (Fitted& head : heads) head.weight = Matrix(apart.size(), 0.0);
  if (from.classes() < 2) return heads;
  const double per_class = from.images() / from.classes();
  const int width = static_cast<int>(shape.width);
  for (int first = 0; first < apart.cols; first += width) {
    const cv::Range scale(first, first + width);
    const Matrix wanted(apart.colRange(scale).t() * per_class);
    const Matrix products(from.within(scale, scale) + wanted * apart.colRange(scale));
    Matrix deviation;
    cv::sqrt(cv::max(products.diag() / from.images(), 0.0), deviation);
    deviation = cv::max(deviation, std::max(kLeastDeviation, kLeastShare * cv::mean(deviation)[0]));
    for (std::size_t i = 0; i < heads.size(); ++i) {
      throw_if_stopped();
      Matrix system = products.clone(), solved;
      system.diag() += deviation.mul(deviation) * (penalties[i] * width);
      if (!cv::solve(system, wanted, solved, cv::DECOMP_CHOLESKY))
        throw Error(Errc::bad_input, "the total does not hold sums of features");
      cv::transpose(solved, heads[i].weight.colRange(scale));
    }
  }
  return heads;
}

// The mean of the heads of these scales.
Fitted of_scales(Fitted head, const MomentShape& shape, const std::vector<std::size_t>& scales) {
  const Matrix all = head.weight;
  head.weight = Matrix(all.size(), 0.0);
  for (const std::size_t scale : scales) {
    const cv::Range range(static_cast<int>(scale * shape.width),
                          static_cast<int>((scale + 1) * shape.width));
    head.weight.colRange(range) = all.colRange(range) / static_cast<double>(scales.size());
  }
  return head;
}

// Over the features in `range`.
LinearHead linear_head_of(const Fitted& head, cv::Range range) {
  const auto known = static_cast<double>(std::ranges::count(head.knows, true));
  LinearHead linear;
  for (int c = 0; c < head.weight.rows; ++c) {
    const Matrix row = head.weight.row(c).colRange(range);
    for (const double one : row) linear.weight.push_back(static_cast<float>(one));
    linear.bias.push_back(
        head.knows[c] ? static_cast<float>(1 / known - row.dot(head.centre.colRange(range))) : -1);
  }
  return linear;
}

// The squared error of held-out scores after the best common factor, so that a penalty is not
// blamed for making all scores smaller.
class HeldOutError {
 public:
  // `totals`: the images of each class in all folds.
  void add(const Fitted& head, const Scatter& fold, const std::vector<double>& totals) {
    const auto known = static_cast<double>(std::ranges::count(head.knows, true));
    double share = 0;
    for (int c = 0; c < head.weight.rows && known > 1; ++c) {
      if (!head.knows[c]) continue;
      const double weight = fold.counts[c] / totals[c];
      const Matrix scores(head.weight * (fold.means.row(c) - head.centre).t());
      share += weight;
      squares_ += weight * scores.dot(scores);
      products_ += weight * (scores(c) - cv::sum(scores)[0] / known);
      targets_ += weight * (1 - 1 / known);
    }
    if (share > 0) squares_ += share / fold.images() * head.weight.dot(head.weight * fold.within);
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
  std::vector<std::vector<Fitted>> by_fold;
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
  const Fitted last = fit_scales(all, shape, {&ridge.penalty, 1}).front();
  const int width = static_cast<int>(shape.width);
  for (const std::size_t scale : best.scales) {
    const int first = static_cast<int>(scale) * width;
    ridge.heads.push_back(linear_head_of(last, {first, first + width}));
  }
  for (const std::vector<Fitted>& heads : by_fold) {
    ridge.without_fold.push_back(
        linear_head_of(of_scales(heads[best.penalty], shape, best.scales), cv::Range::all()));
  }
  return ridge;
}

void add_scores(const LinearHead& head, std::span<const float> features,
                std::vector<float>& scores) {
  for (std::size_t c = 0; c < head.bias.size(); ++c) {
    scores.push_back(static_cast<float>(std::inner_product(features.begin(), features.end(),
                                                           &head.weight[c * features.size()],
                                                           double{head.bias[c]})));
  }
}

}  // namespace frag::trainer
