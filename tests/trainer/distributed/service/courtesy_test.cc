// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/service/courtesy.h"

#include <unistd.h>

#include <algorithm>
#include <catch2/catch.hpp>

#include "tests/trainer/distributed/service/guest_rules.h"

namespace frag::trainer {
namespace {

// A machine that divides its processors evenly between a worker and the other programs.
struct SharedDesktop {
  int processors = 1, threads = 1;
  double others = 0;  // processors that they want
  ProcessorTimes times = {};

  void pass(double seconds, double wanted) {
    const double own = std::min(wanted, std::max(processors / 2.0, processors - others));
    times.wall += seconds;
    times.own += own * seconds;
    times.busy += std::min<double>(processors, own + others) * seconds;
  }
  Surroundings surroundings() {
    return {processors, [this] { return times; },
            [this](std::chrono::milliseconds time) {
              pass(std::chrono::duration<double>(time).count(), 0);
              return false;
            }};
  }
  // The share of the next half minute in which the worker computes.
  double share_of_worker(Courtesy& courtesy) {
    constexpr double kStep = 0.05;
    const double began = times.wall;
    double computing = 0;
    do {
      pass(kStep, threads);
      computing += kStep;
    } while (courtesy.step_aside(std::chrono::seconds(30)) && times.wall - began < 30);
    return computing / (times.wall - began);
  }
};

}  // namespace

TEST_CASE("a worker steps aside only if others need the processors that it would use") {
  for (const Json& row : guest_rules("load")) {
    const int threads = row.at("threads").get<int>();
    const bool yields = row.at("yields").get<bool>();
    SharedDesktop desktop{row.at("processors").get<int>(), threads, row.at("others").get<double>()};
    Courtesy courtesy(threads, desktop.surroundings());
    const double share = desktop.share_of_worker(courtesy);
    CAPTURE(json_text(row), share);
    CHECK((yields ? share < 0.02 : share > 0.85));
    CHECK(courtesy.is_crowded() == yields);
    desktop.others = 0;
    CHECK(desktop.share_of_worker(courtesy) > 0.99);
  }
}

TEST_CASE("a worker that only waits for a task does not step aside") {
  SharedDesktop desktop{.others = 1};
  Courtesy courtesy(1, desktop.surroundings());
  desktop.pass(4, 0.01);
  CHECK(courtesy.step_aside(std::chrono::seconds(30)));
  CHECK(desktop.times.wall == 4);
}

TEST_CASE("only the allowed processors count as busy, without their idle and stolen time") {
  const char* const stat =
      "cpu  900 90 9 5000 1 1 1 70\ncpu0 100 10 1 999 1 1 1 70\ncpu1 200 20 2 999\n"
      "cpu12 600 60 6 999\nintr 5\n";
  CHECK(busy_seconds(stat, {0, 12}) * static_cast<double>(::sysconf(_SC_CLK_TCK)) == Approx(777));
  CHECK(busy_seconds("", {0}) == 0);
}

}  // namespace frag::trainer
