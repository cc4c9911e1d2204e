// SPDX-License-Identifier: Apache-2.0
//
// How `fragtrain auto` divides its time between the views of the frozen encoder and tuning. Pure.
#pragma once

#include <functional>
#include <optional>

namespace frag::trainer {

// Decides whether fine-tuning fits into a run. Times are in seconds on two cores.
struct TimeShare {
  // The time that the first stage takes with a given budget; for 0, with its cheapest view alone.
  std::function<double(double)> planned;
  double least_tuning = 0;
  // Tuning replaces further views only if skipping them saves this much time. Absent: never.
  std::optional<double> least_spared;

  // The part of a run of `seconds` that the views may take, if the run may also tune.
  static double of_views(double seconds);

  bool pays_to_spare(double seconds) const;
  bool fits_after_views(double seconds) const;
  // The least whole minutes in which tuning fits after the views or, if `may_spare`, replaces them.
  double least_minutes(double seconds_per_minute, bool may_spare) const;
};

}  // namespace frag::trainer
