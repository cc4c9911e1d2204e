// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/heads/candidate.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "trainer/model/heads/fitting.h"

namespace frag::trainer {
namespace {

constexpr double kLogisticPenalty = 0.01;  // per feature, against the summed cross entropy

ViewHead fit_uncalibrated(const LearningSet& set, const Member& member, const ItemRows& rows) {
  const Bags& bags = set.scales[member.scale];
  const FeatureRange range = set.features_of(member.depths);
  if (member.kind == HeadKind::attention && set.depths() == 1)
    return fit_attention(set.labels.examples_of_views(bags, rows));
  if (member.kind == HeadKind::attention)
    return fit_attention(set.labels.examples_of_views(bags.narrowed(range), rows));
  const Examples examples = examples_of(set, member, rows);
  if (member.kind == HeadKind::ridge) return {fit_ridge(examples, std::array{member.penalty})[0]};
  const double decay = kLogisticPenalty * static_cast<double>(examples.width) /
                       static_cast<double>(examples.targets.size());
  return {fit_logistic(examples, decay, Convergence::rough)};
}

// The further features get the weight 0.
void widen(LinearHead& layer, FeatureRange from, FeatureRange to) {
  std::vector<float> wide(layer.bias.size() * to.count);
  for (std::size_t row = 0; row < layer.bias.size(); ++row)
    std::copy_n(&layer.weight[row * from.count], from.count,
                &wide[row * to.count + from.first - to.first]);
  layer.weight = std::move(wide);
}

}  // namespace

FeatureRange LearningSet::features_of(DepthRange range) const {
  if (depth_widths.empty()) return {0, scales.front().width()};
  const std::size_t* widths = depth_widths.data();
  return {std::reduce(widths, widths + range.first),
          std::reduce(widths + range.first, widths + range.end)};
}

ScaleList LearningSet::scales_with(ScaleRole role) const {
  ScaleList some;
  for (std::size_t scale = 0; scale < roles.size(); ++scale) {
    if (roles[scale] == role) some.push_back(scale);
  }
  return some;
}

ScaleList Candidate::scales() const {
  ScaleList all(members.size());
  std::ranges::transform(members, all.begin(), &Member::scale);
  return all;
}

DepthRange Candidate::depths() const {
  DepthRange all = members.front().depths;
  for (const Member& member : members)
    all = {std::min(all.first, member.depths.first), std::max(all.end, member.depths.end)};
  return all;
}

Examples examples_of(const LearningSet& set, const Member& member, const ItemRows& rows) {
  const FeatureRange range = set.features_of(member.depths);
  Examples all = set.labels.examples(set.scales[member.scale], rows, range);
  if (!member.rotated) return all;
  const Bags& rotated = set.scales[set.scales_with(ScaleRole::rotated).front()];
  for (std::size_t i = 0; i < rows.size(); ++i) {
    all.features.push_back(range.of(rotated.mean(rows[i])));
    all.targets.push_back(all.targets[i]);
    all.weights.push_back(all.weights[i]);
  }
  return all;
}

ViewHead fit_member(const LearningSet& set, const Member& member, const ItemRows& rows) {
  ViewHead head = fit_uncalibrated(set, member, rows);
  for (std::size_t c = 0; c < member.shifts.size(); ++c) head.classes.bias[c] += member.shifts[c];
  for (float& number : head.classes.weight) number *= member.factor;
  for (float& number : head.classes.bias) number *= member.factor;
  return head;
}

std::vector<ViewHead> fit_members(const LearningSet& set, const Candidate& candidate,
                                  const ItemRows& rows) {
  std::vector<ViewHead> heads;
  for (const Member& member : candidate.members) {
    ViewHead& head = heads.emplace_back(fit_member(set, member, rows));
    for (LinearHead* layer : {&head.classes, &head.attention.content, &head.attention.gate})
      widen(*layer, set.features_of(member.depths), set.features_of(candidate.depths()));
  }
  return heads;
}

ViewOutputs outputs_of(const ViewHead& head, const Bags& bags, FeatureRange range,
                       std::uint32_t item) {
  // Without attention, the mean view gives the mean logits.
  auto rest = head.attention.score.empty() ? bags.mean(item) : bags.views(item);
  ViewOutputs outputs;
  for (; !rest.empty(); rest = rest.subspan(bags.width()))
    outputs.append(apply_head(head, range.of(rest.first(bags.width()))));
  return outputs;
}

}  // namespace frag::trainer
