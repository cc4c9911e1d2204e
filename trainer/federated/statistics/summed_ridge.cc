// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/summed_ridge.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <opencv2/core.hpp>

namespace frag::trainer {
namespace {

using Matrix = cv::Mat_<double>;

// One scale or depth must have this share of the error of all: a choice from few images is noisy.
constexpr double kErrorToDrop = 0.97;
// Of the errors of two heads whose features have no products in the sums. It only serves to choose.
// For the usual depths of DINOv2-S, it was 0.33 to 0.55 on seven sets of images.
constexpr double kCorrelationOfBlocks = 0.5;

// The moments of some folds, in the features' own unit.
struct Scatter {
  struct Block {
    cv::Range features;
    Matrix within;  // the sum of products of each image's distance from its class's mean
  };

  Scatter(const MomentShape& shape, std::span<const std::int64_t> numbers)
      : counts(numbers.begin(), numbers.begin() + static_cast<std::ptrdiff_t>(shape.classes)),
        means(static_cast<int>(shape.classes), static_cast<int>(shape.features()), 0.0) {
    const std::int64_t* next = &numbers[shape.classes];
    Matrix weighted = means.clone();
    for (int c = 0; c < means.rows; ++c) {
      for (int j = 0; j < means.cols; ++j) {
        weighted(c, j) = static_cast<double>(*next++) / kFeatureUnit;
        means(c, j) = weighted(c, j) / std::max(1.0, counts[c]);
      }
    }
    for (int first = 0; const std::size_t size : shape.triangles()) {
      const int edge = static_cast<int>(size);
      const cv::Range features(first, first + edge);
      Matrix within(edge, edge);
      for (int i = 0; i < edge; ++i) {
        for (int j = i; j < edge; ++j)
          within(i, j) = static_cast<double>(*next++) / (kFeatureUnit * kFeatureUnit);
      }
      cv::completeSymm(within);
      within -= weighted.colRange(features).t() * means.colRange(features);
      blocks.push_back({features, within});
      first += edge;
    }
  }

  // Of features that are in one block.
  Matrix within_of(const cv::Range& features) const {
    const Block& block = *std::ranges::find_if(
        blocks, [&](const Block& one) { return features.end <= one.features.end; });
    return block.within(features - block.features.start, features - block.features.start);
  }

  // The sum of squares of the distances of scores from their class's mean; exact for one block.
  double spread_of(const Matrix& weights) const {
    double squares = 0, roots = 0;
    for (const Block& block : blocks) {
      const Matrix part = weights.colRange(block.features);
      const double own = part.dot(part * block.within), root = std::sqrt(std::max(0.0, own));
      squares += own + 2 * kCorrelationOfBlocks * roots * root;
      roots += root;
    }
    return squares;
  }

  double images() const { return std::reduce(counts.begin(), counts.end()); }
  double classes() const {
    return static_cast<double>(std::ranges::count_if(counts, [](double one) { return one > 0; }));
  }

  std::vector<double> counts;
  Matrix means;               // [classes, features]
  std::vector<Block> blocks;  // one per triangle
};

using ScaleHeads = std::vector<LinearHead>;  // one per scale

std::vector<double> numbers_in(const Matrix& matrix) {
  return {matrix.begin(), matrix.end()};
}

// `head` is one of `count`, and the only one that reads the features of `mean` from `first` on.
void add_to_mean(const LinearHead& head, std::size_t count, std::size_t first, LinearHead& mean) {
  const std::size_t classes = head.bias.size(), width = head.weight.size() / classes;
  for (std::size_t c = 0; c < classes; ++c) {
    mean.bias[c] += head.bias[c] / static_cast<float>(count);
    float* const row = &mean.weight[c * (mean.weight.size() / classes) + first];
    for (std::size_t j = 0; j < width; ++j)
      row[j] = head.weight[c * width + j] / static_cast<float>(count);
  }
}

// For each penalty. Features of depths that are left out have weights of 0.
std::vector<ScaleHeads> fit_scales(const Scatter& from, const MomentShape& shape,
                                   std::span<const double> penalties, bool last_depth_only) {
  const double known = std::max(1.0, from.classes());
  Matrix shares(1, from.means.rows);
  for (int c = 0; c < shares.cols; ++c) shares(c) = from.counts[c] > 0 ? 1 / known : 0;
  const Matrix centre(shares * from.means);
  Matrix apart(from.means.size(), 0.0);
  for (int c = 0; c < apart.rows; ++c) {
    if (shares(c) > 0) apart.row(c) = from.means.row(c) - centre;
  }
  const LinearHead zeros{std::vector<float>(shape.classes * shape.width),
                         std::vector<float>(shape.classes)};
  std::vector heads(penalties.size(), ScaleHeads(shape.scales, zeros));
  const auto widths = shape.depth_widths.empty() ? std::vector{shape.width} : shape.depth_widths;
  const std::size_t count = last_depth_only ? 1 : widths.size();
  for (std::size_t end = 0, part = 0; end < shape.features(); ++part) {
    const std::size_t first = end;
    end += widths[part % widths.size()];
    if (last_depth_only && end % shape.width != 0) continue;
    const cv::Range some(static_cast<int>(first), static_cast<int>(end));
    const Matrix wanted(apart.colRange(some).t() * (from.images() / known));
    const Matrix products(from.within_of(some) + wanted * apart.colRange(some));
    const ExampleSums sums{std::max(1.0, from.images()), numbers_in(shares),
                           numbers_in(centre.colRange(some)), numbers_in(products),
                           numbers_in(wanted)};
    for (std::size_t i = 0; const LinearHead& head : fit_ridge(sums, penalties))
      add_to_mean(head, count, first % shape.width, heads[i++][first / shape.width]);
  }
  return heads;
}

// The mean of the heads of these scales, over the features of all scales.
LinearHead of_scales(const ScaleHeads& heads, const MomentShape& shape,
                     const std::vector<std::size_t>& scales) {
  LinearHead mean{std::vector<float>(shape.classes * shape.features()),
                  std::vector<float>(shape.classes)};
  for (const std::size_t scale : scales)
    add_to_mean(heads[scale], scales.size(), scale * shape.width, mean);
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
    if (share > 0) squares_ += share / fold.images() * fold.spread_of(weights);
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
  bool last_depth_only = false;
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
    for (const std::size_t scale : all) candidates.push_back({penalty, {scale}, 1 / kErrorToDrop});
  }
  if (!options.may_drop_depths || shape.depth_widths.size() < 2) return candidates;
  for (const RidgeCandidate& one : std::vector(candidates))
    candidates.push_back({one.penalty, one.scales, one.handicap / kErrorToDrop, true});
  return candidates;
}

LinearHead of_last_features(const LinearHead& head, std::size_t count) {
  const std::size_t width = head.weight.size() / head.bias.size();
  LinearHead last{{}, head.bias};
  for (std::size_t end = width; end <= head.weight.size(); end += width)
    std::ranges::copy(std::span(head.weight).first(end).last(count),
                      std::back_inserter(last.weight));
  return last;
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
  std::vector<std::map<bool, std::vector<ScaleHeads>>> by_fold(shape.folds);
  const auto head_of = [&](const RidgeCandidate& one, std::uint32_t fold) {
    std::vector<ScaleHeads>& heads = by_fold[fold][one.last_depth_only];
    if (heads.empty())
      heads =
          fit_scales(without_fold(moments, fold), shape, options.penalties, one.last_depth_only);
    return of_scales(heads[one.penalty], shape, one.scales);
  };
  for (std::uint32_t fold = 0; fold < shape.folds; ++fold) {
    const Scatter held(shape, moments.of_fold(fold));
    for (RidgeCandidate& one : candidates) one.error.add(head_of(one, fold), held, all.counts);
  }
  const RidgeCandidate& best = *std::ranges::min_element(candidates, {}, &RidgeCandidate::cost);
  SummedRidge ridge{.penalty = options.penalties[best.penalty],
                    .scales = best.scales,
                    .last_depth_only = best.last_depth_only,
                    .error = best.error.value()};
  const ScaleHeads last = fit_scales(all, shape, {&ridge.penalty, 1}, best.last_depth_only).front();
  const std::size_t width = best.last_depth_only ? shape.depth_widths.back() : shape.width;
  for (const std::size_t scale : best.scales)
    ridge.heads.push_back(of_last_features(last[scale], width));
  for (std::uint32_t fold = 0; fold < shape.folds; ++fold)
    ridge.without_fold.push_back(head_of(best, fold));
  return ridge;
}

}  // namespace frag::trainer
