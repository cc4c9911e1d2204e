// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/plan/budget.h"

#include <catch2/catch.hpp>

#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/images/explaining.h"

using namespace frag::trainer;

namespace {

ViewBudget planned(std::size_t images, ImageSize size, double minutes, AskedViews asked = {},
                   std::size_t classes = 2) {
  return plan_views({std::vector(images, size), classes}, default_encoder_costs(), 60 * minutes,
                    asked);
}

}  // namespace

TEST_CASE("few small images get all useful views, long before the budget ends") {
  const ViewBudget budget = planned(40, {273, 135}, 10);
  CHECK(budget.scales ==
        std::vector<ViewScale>{{0, 224}, {0, 224, 1, 0, true}, {67, 168, 6, 0, true}});
  CHECK(budget.roles == std::vector{ScaleRole::given, ScaleRole::rotated, ScaleRole::usual});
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
  const ViewBudget budget = planned(50'000, {320, 320}, 1);
  CHECK(budget.scales == std::vector<ViewScale>{{0, 224}});
  CHECK(budget.seconds > 60);
}

TEST_CASE("many tiny images get the largest input that fits, unless one is stated") {
  const auto input = [](double minutes, AskedViews asked = {}) {
    const ViewBudget budget = planned(30'000, {60, 70}, minutes, asked, 121);
    CHECK(budget.shrinks_input == (budget.whole().input < 224));
    return budget.whole().input;
  };
  CHECK(input(1) == 112);
  CHECK(input(40) == 168);
  CHECK(input(60) == 224);
  CHECK(input(1, {.input = true}) == 224);
}

TEST_CASE("smaller inputs are tried on many images that lose no pixel by them") {
  using enum ScaleRole;
  CHECK(planned(1000, {60, 70}, 10).roles == std::vector{smaller, smaller, given});
  CHECK(planned(1000, {60, 150}, 10).scales == std::vector<ViewScale>{{0, 168}, {0, 224}});
  CHECK(planned(100, {60, 70}, 10).roles == std::vector{given, rotated});
  CHECK(planned(100, {60, 70}, 10, {.upright = true}).roles == std::vector{given});
}

TEST_CASE("the heads of many classes and the search for groups count in the time") {
  const EncoderCosts costs = default_encoder_costs();
  const auto least = [&](const Workload& work) { return plan_views(work, costs, 1).seconds; };
  const std::vector images(30'000, ImageSize{60, 70});
  CHECK(least({images, 121}) > least({images, 2}) + 120);
  CHECK(least({images, 121, true, true}) > least({images, 121}) + 120);
  CHECK(least({images, 2}) == Approx(least({images, 2, false}) + 300));
}

TEST_CASE("a run that needs clearly more than its minutes says how many") {
  const Workload work{std::vector(30'000, ImageSize{60, 70}), 121};
  CHECK_FALSE(explain_overtime(work, 630, 600, true));
  CHECK(explain_overtime(work, 1400, 600, true).value().chosen.starts_with("about 24 min"));
  CHECK(explain_overtime(work, 700, 60, false).value().chosen.starts_with("more than 12 min"));
}

TEST_CASE("the images of groups have one input, and tiles for attention") {
  const Workload work{.images = std::vector(2000, ImageSize{64, 64}), .groups = 40};
  CHECK(plan_views(work, default_encoder_costs(), 3600).roles ==
        std::vector{ScaleRole::given, ScaleRole::usual});
}

TEST_CASE("a rotated copy that does not fit takes no time from the tiles") {
  CHECK(planned(200, {300, 200}, 1.4).scales ==
        std::vector<ViewScale>{{0, 224}, {100, 168, 6, 0, true}});
}
