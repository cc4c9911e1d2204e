// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/plan/plan.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/auto/plan/time_share.h"

namespace frag::trainer {
namespace {

std::size_t items_of(const Workload& work) {
  return work.groups.value_or(work.images.size());
}

// The scale with the most views, if they are many.
std::optional<std::size_t> scale_to_attend(const std::vector<ViewScale>& scales,
                                           const Workload& work) {
  const auto most = std::ranges::max_element(scales, {}, &ViewScale::most);
  if (work.classes > kClassesForAttention ||
      static_cast<std::size_t>(most->most) * work.images.size() <
          kViewsForAttention * items_of(work))
    return std::nullopt;
  return most - scales.begin();
}

// A smaller input replaces the usual one, unless folds disagree.
std::uint64_t bytes_of_features(const Plan& plan, const Workload& work,
                                const EncoderCosts& encoder) {
  const ViewBudget& views = plan.views;
  const auto smaller =
      static_cast<std::size_t>(std::ranges::count(views.roles, ScaleRole::smaller));
  std::uint64_t rows = items_of(work) * (views.scales.size() - smaller);
  if (plan.attended)
    rows += work.images.size() * static_cast<std::size_t>(views.scales[*plan.attended].most);
  return rows * static_cast<std::uint64_t>(encoder.feature_count) * sizeof(float);
}

// Only the views of a hard task make way for tuning.
Branch branch_from(double error, TimeShare share, const TuningOffer& offer, double seconds) {
  const bool is_hard = error >= kErrorOfHardTask;
  const TimeShare with_time = share;
  if (share.least_spared && !offer.has_time) *share.least_spared /= kShareOfSpared;
  Branch branch{.least_error = error, .spares_views = is_hard && share.pays_to_spare(seconds)};
  branch.tunes = branch.spares_views || (offer.has_time && share.fits_after_views(seconds));
  if (!branch.tunes)
    branch.minutes_to_tune = with_time.least_minutes(seconds / offer.minutes, is_hard);
  return branch;
}

std::string about(double seconds) {
  constexpr double kPrecise = 300;
  return format_seconds(seconds < kPrecise ? std::round(seconds) : 60 * std::round(seconds / 60));
}

std::string condition_for(ScaleRole role, bool on_part) {
  const std::string gain = on_part ? ", and it lowers the loss in a trial on a part of them" : "";
  switch (role) {
    case ScaleRole::given:
      return "it is always computed";
    case ScaleRole::smaller:
      return "it replaces the larger input if a trial finds it as good";
    case ScaleRole::search:
      return "only if cheaper views confuse two classes of the images" + gain;
    case ScaleRole::extra:
      return "only if cheaper views make mistakes on the images" + gain;
    default:
      return "it is skipped if cheaper views are right for all images, in at least " +
             count_of(kGroupsWithoutMistake, "specimen") +
             (on_part ? ", or if a trial on a part of them shows no gain" : "");
  }
}

std::string outcome_of(const Branch& branch) {
  if (branch.spares_views) return "the encoder is tuned in place of further views";
  if (branch.tunes) return "the encoder is tuned after the views";
  if (!branch.minutes_to_tune) return "the encoder stays frozen";
  return "the encoder stays frozen, since tuning needs <minutes> "_spelled +
         format_fixed(*branch.minutes_to_tune, 0);
}

}  // namespace

const Branch& Plan::after_trial(double error) const {
  return *std::prev(std::ranges::upper_bound(branches, error, {}, &Branch::least_error));
}

Plan make_plan(Workload work, const EncoderCosts& encoder, double seconds, AskedViews asked,
               const std::optional<TuningOffer>& tuning) {
  const auto planned = [&](double given) {
    return plan_views(work, encoder, given, asked).seconds;
  };
  std::vector<Branch> branches(1);
  if (tuning) {
    const TimeShare share{planned, tuning->least, tuning->worth_views};
    if (tuning->has_time) branches.push_back(branch_from(kErrorWorthTime, share, *tuning, seconds));
    branches.push_back(branch_from(kErrorOfHardTask, share, *tuning, seconds));
  }
  work.may_tune = branches.back().spares_views;
  const double for_views = branches.back().tunes ? TimeShare::of_views(seconds) : seconds;
  Plan plan{.views = plan_views(work, encoder, for_views, asked), .seconds_for_views = for_views};
  plan.attended = scale_to_attend(plan.views.scales, work);
  plan.bytes = bytes_of_features(plan, work, encoder);
  for (Branch& branch : branches) {
    branch.seconds = branch.spares_views ? planned(0) : plan.views.seconds;
    const std::optional<double> spared =
        branch.spares_views ? std::optional(plan.views.seconds - branch.seconds) : std::nullopt;
    if (tuning && branch.tunes)
      branch.seconds += seconds_to_tune(*tuning, seconds, branch.seconds, spared);
  }
  plan.branches = std::move(branches);
  return plan;
}

double seconds_to_tune(const TuningOffer& offer, double seconds, double planned,
                       std::optional<double> spared) {
  return std::max(offer.least,
                  spared && !offer.has_time ? kShareOfSpared * *spared : seconds - planned);
}

std::size_t folds_for(std::size_t items) {
  return items <= kFewItems ? kFoldsOfFew : kFoldsOfMany;
}

std::vector<Choice> explain_branches(const Plan& plan, const Workload& work) {
  std::vector<Choice> all;
  const bool on_part = judges_on_part(items_of(work), work.classes);
  for (std::size_t i = 0; i < plan.views.scales.size(); ++i) {
    const ViewScale& scale = plan.views.scales[i];
    const ScaleRole role = plan.views.roles[i];
    all.push_back({"view", describe(scale, role) + " at " + std::to_string(scale.input) + " px",
                   condition_for(role, on_part)});
  }
  std::vector<std::string> heads{"ridge regression"};
  if (items_of(work) >= kManyItems) heads.emplace_back("logistic regression");
  if (plan.attended)
    heads.push_back("attention over " + describe(plan.views.scales[*plan.attended]));
  all.push_back(
      {"head", join(heads, ", or "), "held-out specimens choose the views, depths and heads"});
  const auto percent = [](double share) { return format_fixed(100 * share, 0) + " %"; };
  for (std::size_t i = 0; i < plan.branches.size(); ++i) {
    const Branch& branch = plan.branches[i];
    const std::string time = "up to " + about(branch.seconds) + " on two cores";
    if (plan.branches.size() == 1) {
      all.push_back({"time", time, "less if views are skipped"});
      break;
    }
    const std::string errors = i == 0 ? "less than " + percent(plan.branches[1].least_error)
                                      : "at least " + percent(branch.least_error);
    all.push_back({"if", "the first view is wrong for " + errors + " of the images in a trial",
                   outcome_of(branch) + "; " + time});
  }
  return all;
}

}  // namespace frag::trainer
