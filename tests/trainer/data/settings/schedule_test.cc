// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/schedule.h"

#include <catch2/catch.hpp>
#include <cmath>

#include "trainer/data/settings/class_weights.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("a constant rate stays constant") {
  const TrainSettings settings{{.epochs = 10, .schedule = Schedule::constant}};
  CHECK(learning_rate_share(settings, 0) == 1.0);
  CHECK(learning_rate_share(settings, 9.9) == 1.0);
}

TEST_CASE("a warm-up rises linearly from a tenth") {
  const TrainSettings settings{{.epochs = 10, .schedule = Schedule::constant, .warmup = 0.2}};
  CHECK(learning_rate_share(settings, 0) == Approx(0.1));
  CHECK(learning_rate_share(settings, 1) == Approx(0.55));
  CHECK(learning_rate_share(settings, 1.5) == Approx(0.775));
  CHECK(learning_rate_share(settings, 2) == 1.0);
}

TEST_CASE("a cosine falls to 0 from the end of the warm-up") {
  const TrainSettings settings{{.epochs = 10, .schedule = Schedule::cosine, .warmup = 0.2}};
  CHECK(learning_rate_share(settings, 0) == Approx(0.1));
  CHECK(learning_rate_share(settings, 2) == 1.0);
  CHECK(learning_rate_share(settings, 6) == Approx(0.5));
  CHECK(learning_rate_share(settings, 4) == Approx(0.853553391));  // (1 + cos(45 degrees)) / 2
  CHECK(learning_rate_share(settings, 10) == Approx(0).margin(1e-12));
}

TEST_CASE("a line falls to 0 from the end of the warm-up") {
  const TrainSettings settings{{.epochs = 10, .schedule = Schedule::linear, .warmup = 0.2}};
  CHECK(learning_rate_share(settings, 1) == Approx(0.55));
  CHECK(learning_rate_share(settings, 2) == 1.0);
  CHECK(learning_rate_share(settings, 4) == Approx(0.75));
  CHECK(learning_rate_share(settings, 10) == 0);
}

TEST_CASE("steps multiply the rate after whole numbers of epochs") {
  const TrainSettings settings{
      {.epochs = 10, .schedule = Schedule::step, .step_every = 3, .step_factor = 0.1}};
  CHECK(learning_rate_share(settings, 2.999) == 1.0);
  CHECK(learning_rate_share(settings, 3) == Approx(0.1));
  CHECK(learning_rate_share(settings, 5.5) == Approx(0.1));
  CHECK(learning_rate_share(settings, 9) == Approx(0.001));
}

TEST_CASE("balanced classes have equal total weight") {
  // 6 fragments of 2 classes that occur: 6 / (2 * 4) and 6 / (2 * 2)
  CHECK(balanced_weights(std::vector<std::uint64_t>{4, 0, 2}) ==
        std::vector<double>{0.75, 1.0, 1.5});
}

TEST_CASE("logits are shifted by the logarithm of each class's share, if the shares differ") {
  const std::vector<double> shifts = logit_shifts(2, std::vector<std::uint64_t>{3, 0, 1});
  REQUIRE(shifts.size() == 3);
  CHECK(shifts[0] == Approx(2 * std::log(0.75)));
  CHECK(shifts[1] == Approx(2 * std::log(0.125)));  // half a fragment
  CHECK(shifts[2] == Approx(2 * std::log(0.25)));
  CHECK(logit_shifts(1, std::vector<std::uint64_t>{5, 5}).empty());
  CHECK(logit_shifts(0, std::vector<std::uint64_t>{3, 1}).empty());
}

TEST_CASE("in a job, steps multiply the rate at the first step of a round") {
  TrainSettings settings{{.epochs = 2, .schedule = Schedule::step, .step_factor = 0.5}};
  settings.rounds = 49;  // 1 / 49.0 * 49 is below 1
  settings.schedule_length = 1.0 / 49;
  for (int before = 0; before < 49; ++before) {
    settings.schedule_start = before / 49.0;
    CHECK(learning_rate_share(settings, 0) == std::pow(0.5, before));
    CHECK(learning_rate_share(settings, 1.99) == std::pow(0.5, before));
  }
}
