// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/plan/plan.h"

#include <catch2/catch.hpp>

#include "trainer/auto/encoder/usual_encoder.h"

using namespace frag::trainer;

namespace {

// Of 3,000 small images, whose tuning takes at least two minutes.
Plan plan_for(double minutes, bool has_time, std::optional<double> worth_views = 150) {
  return make_plan({std::vector<ImageSize>(3000, {128, 128})}, default_encoder_costs(),
                   60 * minutes, {}, TuningOffer{has_time, minutes, 120, worth_views});
}

}  // namespace

TEST_CASE("without a given time, only a hard task is tuned, and in less time than its views") {
  const Plan plan = plan_for(10, false);
  CHECK_FALSE(plan.after_trial(0.09).tunes);
  CHECK(plan.after_trial(0.1).spares_views);
  CHECK(plan.after_trial(1).seconds < plan.after_trial(0).seconds);
  CHECK(plan.after_trial(0).seconds <= 600);
}

TEST_CASE("a given time tunes after the views, or the plan says how much would") {
  const Plan plan = plan_for(120, true);
  CHECK_FALSE(plan.after_trial(0.01).tunes);
  CHECK(plan.after_trial(0.05).tunes);
  CHECK_FALSE(plan.after_trial(0.05).spares_views);
  CHECK(plan.after_trial(0.05).seconds == Approx(7200));

  const double needed = plan_for(3, true, {}).after_trial(0.5).minutes_to_tune.value();
  CHECK(plan_for(needed, true, {}).after_trial(0.5).tunes);
}
