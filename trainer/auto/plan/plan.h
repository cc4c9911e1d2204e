// SPDX-License-Identifier: Apache-2.0
//
// The plan of `fragtrain auto` with an encoder: the views that may be computed, and what follows
// each outcome of its trial. A pure function of the images' sizes, the time and rules.h.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "trainer/auto/plan/budget.h"
#include "trainer/auto/plan/choices.h"

namespace frag::trainer {

// What fine-tuning would need. The plan takes it up if the first view makes enough mistakes.
struct TuningOffer {
  bool has_time = false;  // the user has stated a time, so tuning may also follow all views
  double minutes = 0;     // of the whole run, as the user states them
  // Seconds of the shortest useful tuning, and of one that beats further views, if any can.
  double least = 0;
  std::optional<double> worth_views;
};

// What the run does if the first view's error rate in a quick trial is at least `least_error`.
struct Branch {
  double least_error = 0;
  bool tunes = false;
  bool spares_views = false;                // skip all views but the first and a search
  std::optional<double> minutes_to_tune{};  // the minutes that tuning needs, if time is lacking
  double seconds = 0;                       // of the whole run, at most
};

struct Plan {
  ViewBudget views;
  double seconds_for_views = 0;           // the time that `views` were planned for
  std::optional<std::size_t> attended{};  // the scale on which attention is tried
  std::uint64_t bytes = 0;                // of all features
  std::vector<Branch> branches{};         // by ascending error from 0; only one without a trial

  const Branch& after_trial(double error) const;
};

// Plans the views for `seconds`, and a branch per outcome of the trial. `work` must have images.
Plan make_plan(Workload work, const EncoderCosts& encoder, double seconds, AskedViews asked,
               const std::optional<TuningOffer>& tuning);

// The seconds left for tuning in a run of `seconds`, after views that took `planned`. Unless the
// user has stated a time, tuning that replaces views gets a share of their `spared` seconds.
double seconds_to_tune(const TuningOffer& offer, double seconds, double planned,
                       std::optional<double> spared);

std::size_t folds_for(std::size_t items);

// For a dry run: what the plan's trials will decide, with each outcome and its time.
std::vector<Choice> explain_branches(const Plan& plan, const Workload& work);

}  // namespace frag::trainer
