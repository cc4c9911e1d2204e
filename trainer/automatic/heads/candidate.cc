// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/heads/candidate.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "trainer/heads/fitting.h"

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
  const Examples examples = set.labels.examples(bags, rows, range);
  if (member.kind == HeadKind::ridge) return {fit_ridge(examples, std::array{member.penalty})[0]};
  const double decay =
      kLogisticPenalty * static_cast<double>(examples.width) / static_cast<double>(rows.size());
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

DepthRange Candidate::depths() const {
  DepthRange all = members.front().depths;
  for (const Member& member : members)
    all = {std::min(all.first, member.depths.first), std::max(all.end, member.depths.end)};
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
