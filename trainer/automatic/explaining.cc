// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/explaining.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

std::string describe_members(const Candidate& candidate, const std::vector<ViewScale>& scales) {
  std::vector<std::string> parts;
  parts.reserve(candidate.members.size());
  for (const Member& member : candidate.members) parts.push_back(describe(scales[member.scale]));
  return join(parts, ", ");
}

std::string compared_losses(const HeadChoice& choice) {
  return "held-out loss " + format_fixed(*choice.chosen.loss, 2) + " instead of " +
         format_fixed(*choice.usual.loss, 2);
}

}  // namespace

Choice explain_budget(const ViewBudget& budget, double seconds) {
  std::vector<std::string> parts(budget.scales.size());
  std::ranges::transform(budget.scales, parts.begin(), describe);
  std::string reason = "about " + format_seconds(std::round(budget.seconds)) + " on two cores";
  if (budget.seconds > seconds) reason += ", the least for this many images";
  if (budget.enough_seconds > budget.seconds + 1) {
    reason += "; --minutes " + format_fixed(std::ceil(budget.enough_seconds / 60), 0) +
              " allows all useful views";
  }
  return {"embed", join(parts, ", "), reason};
}

Choice explain_scales(const HeadChoice& choice, const std::vector<ViewScale>& scales) {
  std::string reason = "the usual choice; no image can be held out to try others";
  if (choice.chosen.loss && choice.candidates == 1) reason = "there are no others";
  if (choice.chosen.loss && choice.candidates > 1) {
    const std::string of_all = " of " + count_of(choice.candidates, "choice");
    reason = choice.chosen.loss == choice.usual.loss
                 ? "the usual one" + of_all + "; none is clearly better"
                 : "the best" + of_all + ", " + compared_losses(choice);
  }
  return {"views", describe_members(choice.chosen, scales), reason};
}

Choice explain_depths(const HeadChoice& choice, const LearningSet& set, const ModelCard& card) {
  const DepthRange depths = choice.chosen.depths();
  std::string reason = "earlier ones are not clearly better";
  if (depths.first + 1 < set.depths()) reason = "early ones show texture, which helps here";
  if (depths.end < set.depths()) reason = "later ones add nothing, so they are not computed";
  if (!choice.chosen.loss) reason = "the usual choice; no image can be held out to try others";
  return {"depths", describe_depths(card), set.chooses_depths ? reason : "as --depths says"};
}

Choice explain_heads(const HeadChoice& choice, const std::vector<ViewScale>& scales) {
  for (const Member& member : choice.chosen.members) {
    if (member.kind != HeadKind::attention) continue;
    return {"head", "attention over " + describe(scales[member.scale]),
            "a small region decides the class"};
  }
  if (std::ranges::count(choice.chosen.members, HeadKind::logistic, &Member::kind) > 0)
    return {"head", "logistic regression", "its held-out loss is below that of ridge regression"};
  if (choice.tried_logistic)
    return {"head", "ridge regression", "logistic regression is no better"};
  return {"head", "ridge regression",
          choice.tried_attention ? "attention to small regions is not clearly better"
                                 : "it learns from few images; attention is not tried"};
}

}  // namespace frag::trainer
