// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/time_left.h"

#include <catch2/catch.hpp>

using namespace frag;

TEST_CASE("the time left is true on a machine of any speed, once a tenth of the work is done") {
  const double pace = GENERATE(0.2, 1.0, 3.0);
  const std::vector<std::pair<std::string, int>> phases{{"cut", 60}, {"embed", 600}, {"fit", 340}};
  TimeLeft time;
  CHECK_FALSE(time.fraction(0));
  for (const auto& [name, seconds] : phases) time.expect(name, seconds);
  double now = 0, before = 0;
  for (const auto& [name, seconds] : phases) {
    time.begin(&name, name, std::nullopt, now);
    for (int done = 1; done <= seconds; ++done) {
      now += pace;
      time.advance(&name, static_cast<double>(done) / seconds);
      const double fraction = time.fraction(now).value_or(-1);
      REQUIRE(fraction >= std::exchange(before, fraction));
      if (now < 100 * pace) continue;
      REQUIRE(time.seconds(now).value_or(-1) ==
              Approx(1000 * pace - now).epsilon(0.2).margin(0.01));
      REQUIRE(fraction == Approx(now / (1000 * pace)).margin(0.05));
    }
    time.end(&name, now);
  }
  CHECK(before < 1);
}

TEST_CASE("a phase may come in parts, and what is passed over no longer counts") {
  TimeLeft time;
  time.expect("embed", 100);
  time.expect("fit", 10);
  const int part = 0;
  time.begin(&part, "embed", 30, 0);
  CHECK(time.seconds(0) == 110);
  time.end(&part, 30);
  CHECK(time.seconds(30) == 80);
  time.begin(&part, "fit", std::nullopt, 30);
  CHECK(time.seconds(30) == 10);
}

TEST_CASE("neither the plan alone nor the slow start of a phase is announced") {
  TimeLeft time;
  time.expect("cut", 40);
  time.expect("fit", 1000);
  const int part = 0;
  time.begin(&part, "cut", std::nullopt, 0);
  time.advance(&part, 0.1);
  CHECK_FALSE(time.knows_pace(1));
  time.end(&part, 10);
  CHECK(time.knows_pace(10));
  // The machine is four times as fast as the plan, but the first of 200 steps takes five seconds.
  time.begin(&part, "fit", std::nullopt, 10);
  time.advance(&part, 0.005);
  CHECK(time.seconds(15).value_or(-1) == Approx(250).epsilon(0.6));
}
