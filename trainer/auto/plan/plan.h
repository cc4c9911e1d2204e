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

// The encoder can be tuned afterwards, if the first view makes enough mistakes.
struct TuningOffer {
  bool has_time = false;  // the user has given time, so it may also follow all views
  double minutes = 0;     // of the whole run, as the user states them
  // As in TimeShare; `worth_views` is its `least_spared` if the user has given time.
  double least = 0;
  std::optional<double> worth_views;
};

// What is done if the first view is wrong for at least that share of the images in a trial.
struct Branch {
  double least_error = 0;
  bool tunes = false;
  bool spares_views = false;                // all but the first and a search
  std::optional<double> minutes_to_tune{};  // if only time is lacking
  double seconds = 0;                       // of the whole run, at most
};

struct Plan {
  ViewBudget views;
  double seconds_for_views = 0;           // that they were given
  std::optional<std::size_t> attended{};  // the scale on which attention is tried
  std::uint64_t bytes = 0;                // of all features
  std::vector<Branch> branches{};         // ascending from 0; only one if there is no trial

  const Branch& after_trial(double error) const;
};

// `work` has images.
Plan make_plan(Workload work, const EncoderCosts& encoder, double seconds, AskedViews asked,
               const std::optional<TuningOffer>& tuning);

// The time of tuning in a run of `seconds`, after views that took `planned` and have `spared` some.
double seconds_to_tune(const TuningOffer& offer, double seconds, double planned,
                       std::optional<double> spared);

std::size_t folds_for(std::size_t items);

// What a run of that plan will decide by its trials, with each outcome, and its time.
std::vector<Choice> explain_branches(const Plan& plan, const Workload& work);

}  // namespace frag::trainer
