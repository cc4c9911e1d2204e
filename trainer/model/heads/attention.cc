// SPDX-License-Identifier: Apache-2.0
//
// With a few dozen bags, gated attention on all features learns them by heart. So this first finds
// one detector per class: a direction in which some view of each of its bags stands out (Singh,
// Gupta and Efros, "Unsupervised discovery of mid-level discriminative patches", 2012). The
// attention then learns from the detectors' responses alone.
#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>
#include <c10/core/GradMode.h>
#include <torch/types.h>
// After torch/types.h, which it needs but does not include.
#include <torch/optim/adam.h>

#include <algorithm>
#include <utility>

#include "libfrag/base/scattered.h"
#include "libfrag/base/stop.h"
#include "trainer/model/heads/fitting.h"
#include "trainer/model/heads/standardised.h"

namespace frag::trainer {
namespace {

constexpr std::int64_t kViewsForCovariance = 4096;
constexpr double kShrinkage = 0.2;          // added to the variances of standardised features
constexpr std::int64_t kTriedViews = 1536;  // of all classes, as first detectors
constexpr std::int64_t kJoinedViews = 20;   // the best of those, per class
constexpr int kRefinements = 3;
constexpr double kSharpness = 4;  // of the softmax over responses with the deviation 1
constexpr int kAttentionSteps = 60;
constexpr double kAttentionRate = 0.05, kAttentionDecay = 0.01;
constexpr double kAbsent = -1e4;  // a logit that the softmax ignores

// At most `most` entries along the first dimension.
at::Tensor some_of(const at::Tensor& all, std::int64_t most) {
  const auto some =
      scattered(static_cast<std::uint64_t>(all.size(0)), static_cast<std::uint64_t>(most));
  const std::vector<std::int64_t> places(some.begin(), some.end());
  return all.index_select(0, at::tensor(at::ArrayRef<std::int64_t>(places), at::kLong));
}

// The bags of some items, with all their views in one matrix.
class StackedBags {
 public:
  explicit StackedBags(const Examples& examples) : features(examples.features, examples.width) {
    for (const std::span<const float> views : examples.features)
      sizes.push_back(static_cast<std::int64_t>(views.size() / examples.width));
    const at::Tensor counts = at::tensor(at::ArrayRef<std::int64_t>(sizes), at::kLong);
    owners = at::repeat_interleave(counts);
    present_ = at::arange(*std::ranges::max_element(sizes)) < counts.unsqueeze(1);
  }

  // A number per view to the view's share in the softmax over its bag.
  at::Tensor shares(const at::Tensor& scores) const {
    const at::Tensor table = at::full(present_.sizes(), kAbsent).masked_scatter(present_, scores);
    return table.softmax(1).masked_select(present_);
  }

  // [views, n] to [bags, n].
  at::Tensor sums(const at::Tensor& values) const {
    return at::zeros({std::ssize(sizes), values.size(1)}).index_add(0, owners, values);
  }

  const Standardised features;
  std::vector<std::int64_t> sizes;  // views per bag
  at::Tensor owners;                // the bag of each view

 private:
  at::Tensor present_;  // [bags, most views]
};

struct Detector {
  at::Tensor direction;  // [features]
  // [views], each without what its own bag added to the direction, as for a new image.
  at::Tensor responses;
};

class DetectorSearch {
 public:
  DetectorSearch(const StackedBags& bags, std::int64_t tried)
      : bags_(bags), views_(bags.features.rows()), tried_(tried) {
    const at::Tensor some = some_of(views_, kViewsForCovariance);
    const at::Tensor covariance = (some.t().mm(some) / some.size(0)).to(at::kDouble);
    covariance.diagonal().add_(kShrinkage);
    precision_ = at::cholesky_inverse(at::linalg_cholesky(covariance)).to(at::kFloat);
  }

  // `members` is 1 for the bags of the class and 0 for the others.
  Detector find(const at::Tensor& members) const {
    if (members.sum().item<float>() == 0 || members.min().item<float>() == 1)
      return {at::zeros({views_.size(1)}), at::zeros({views_.size(0)})};
    const at::Tensor signs = members / members.sum() - (1 - members) / (1 - members).sum();
    Detector detector = detector_of(best_views(members));
    for (int round = 0; round < kRefinements; ++round) {
      throw_if_stopped();
      const at::Tensor shares = bags_.shares(kSharpness * detector.responses);
      detector = detector_of(bags_.sums(views_ * shares.unsqueeze(1)) * signs.unsqueeze(1));
    }
    return detector;
  }

 private:
  // `parts` is [bags, features]: what each bag adds.
  Detector detector_of(const at::Tensor& parts) const {
    const at::Tensor own = parts.mm(precision_);
    const at::Tensor direction = own.sum(0);
    const at::Tensor others = (direction - own).index_select(0, bags_.owners);
    const at::Tensor responses = (views_ * others).sum(1);
    const at::Tensor deviation = responses.std(false).clamp_min(1e-12);
    return {direction / deviation, responses / deviation};
  }

  // The views whose nearest view in each other bag tells best whether that bag is a member, summed
  // by bag.
  at::Tensor best_views(const at::Tensor& members) const {
    const at::Tensor places =
        some_of(members.index_select(0, bags_.owners).nonzero().flatten(), tried_);
    const at::Tensor tried = views_.index_select(0, places);
    const at::Tensor owners = bags_.owners.index_select(0, places);
    std::vector<at::Tensor> nearest;
    for (const at::Tensor& bag : views_.mm(precision_.mm(tried.t())).split_with_sizes(bags_.sizes))
      nearest.push_back(bag.amax(0));
    const at::Tensor likeness = at::stack(nearest);  // [bags, tried]
    const at::Tensor counted = at::arange(likeness.size(0)).unsqueeze(1) != owners;
    const auto mean_and_variance = [&](const at::Tensor& among) {
      const at::Tensor weights = counted * among.unsqueeze(1);
      const at::Tensor count = weights.sum(0).clamp_min(1);
      const at::Tensor mean = (likeness * weights).sum(0) / count;
      return std::pair(mean, ((likeness - mean).square() * weights).sum(0) / count);
    };
    const auto inside = mean_and_variance(members), outside = mean_and_variance(1 - members);
    const at::Tensor gap =
        (inside.first - outside.first) / (inside.second + outside.second + 1e-6).sqrt();
    const at::Tensor best = std::get<1>(gap.topk(std::min(kJoinedViews, gap.size(0))));
    return at::zeros({likeness.size(0), views_.size(1)})
        .index_add(0, owners.index_select(0, best), tried.index_select(0, best));
  }

  const StackedBags& bags_;
  const at::Tensor views_;
  const std::int64_t tried_;  // views per class
  at::Tensor precision_;      // the inverse of the views' covariance
};

// Gated attention on the responses. It begins by attending to views with a strong one.
struct ResponseAttention {
  explicit ResponseAttention(std::int64_t classes)
      : content(0.3 * at::eye(classes)),
        content_bias(at::zeros({classes})),
        gate(at::eye(classes)),
        gate_bias(at::full({classes}, -2.0)),
        score(at::full({classes}, kSharpness)),
        weight(at::zeros({classes, classes})),
        bias(at::zeros({classes})) {}

  at::Tensor logits(const StackedBags& bags, const at::Tensor& responses) const {
    const at::Tensor gated = at::addmm(content_bias, responses, content).tanh() *
                             at::addmm(gate_bias, responses, gate).sigmoid();
    const at::Tensor shares = bags.shares(gated.mv(score)).unsqueeze(1);
    return at::addmm(bias, bags.sums(responses * shares), weight);
  }

  void fit(const StackedBags& bags, const at::Tensor& responses, const at::Tensor& labels,
           const at::Tensor& weights) const {
    const std::vector<at::Tensor> all{content, content_bias, gate, gate_bias, score, weight, bias};
    for (const at::Tensor& parameter : all) parameter.requires_grad_();
    torch::optim::Adam optimiser(all, kAttentionRate);
    for (int step = 0; step < kAttentionSteps; ++step) {
      optimiser.zero_grad();
      const at::Tensor losses =
          at::cross_entropy_loss(logits(bags, responses), labels, {}, at::Reduction::None);
      ((losses * weights).mean() + kAttentionDecay * weight.square().sum()).backward();
      optimiser.step();
    }
  }

  at::Tensor content, content_bias, gate, gate_bias, score, weight, bias;
};

}  // namespace

ViewHead fit_attention(const Examples& examples) {
  const auto classes = static_cast<std::int64_t>(examples.classes);
  const StackedBags stacked(examples);
  const at::Tensor truth = targets_of(examples);
  const DetectorSearch search(stacked, std::max(kTriedViews / classes, kJoinedViews));
  std::vector<at::Tensor> directions, responses;
  for (std::int64_t c = 0; c < classes; ++c) {
    Detector detector = search.find((truth == c).to(at::kFloat));
    directions.push_back(std::move(detector.direction));
    responses.push_back(std::move(detector.responses));
  }
  const ResponseAttention attention(classes);
  attention.fit(stacked, at::stack(responses, 1), truth, weights_of(examples));

  const c10::NoGradGuard no_grad;
  const at::Tensor detectors = at::stack(directions, 1);
  const auto layer = [&](const at::Tensor& weight, const at::Tensor& bias) {
    return stacked.features.layer(detectors.mm(weight), bias);
  };
  return {.classes = layer(attention.weight, attention.bias),
          .attention = {.content = layer(attention.content, attention.content_bias),
                        .gate = layer(attention.gate, attention.gate_bias),
                        .score = floats_in(attention.score)}};
}

}  // namespace frag::trainer
