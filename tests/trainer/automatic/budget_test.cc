// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/budget.h"

#include <catch2/catch.hpp>

using namespace frag::trainer;

namespace {

// Those of DINOv2-S, roughly.
ViewBudget planned(std::size_t images, ImageSize size, double minutes) {
  const EncoderCosts costs{.input = 224,
                           .input_near = [](std::int64_t wanted) { return wanted; },
                           .operations = [](std::int64_t edge) { return 115'000 * edge * edge; }};
  return plan_views(std::vector(images, size), costs, 60 * minutes);
}

}  // namespace

TEST_CASE("few small images get all useful views, long before the budget ends") {
  const ViewBudget budget = planned(40, {273, 135}, 10);
  CHECK(budget.scales == std::vector<ViewScale>{{0, 224}, {67, 168, 6, 0, true}});
  CHECK(budget.usual_scales == 2);
  CHECK(budget.seconds == Approx(budget.enough_seconds));
  CHECK(budget.seconds < 30);
}

TEST_CASE("a plan keeps to its budget, and more time never gives fewer views") {
  const auto size = GENERATE(ImageSize{2272, 1704}, ImageSize{600, 600}, ImageSize{60000, 40000});
  std::int64_t before = 0;
  for (const double minutes : {4.0, 6.0, 10.0, 30.0, 1000.0}) {
    const ViewBudget budget = planned(654, size, minutes);
    CHECK(budget.seconds <= 60 * minutes);
    std::int64_t views = 0;
    for (const ViewScale& scale : budget.scales) views += scale.most;
    CHECK(views >= before);
    before = views;
  }
  CHECK(before > 40);
}

TEST_CASE("the search for a small region has all its tiles or none") {
  CHECK(planned(80, {600, 600}, 10).scales.back() == ViewScale{100, 84, 36});
  CHECK(planned(80, {600, 600}, 0.8).scales.back().tile == 300);
}

TEST_CASE("every image is seen, even beyond the budget") {
  const ViewBudget budget = planned(50'000, {32, 32}, 1);
  CHECK(budget.scales == std::vector<ViewScale>{{0, 224}});
  CHECK(budget.seconds > 60);
}
