// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/calibration.h"

#include <catch2/catch.hpp>
#include <cmath>

#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("the calibration error is the mean gap between confidence and accuracy") {
  // Two at 0.95, one of them right, and one at 0.625, right: (|1 - 1.9| + |1 - 0.625|) / 3.
  const std::vector<float> rows{0.95f, 0.05f, 0.95f, 0.05f, 0.375f, 0.625f};
  const Calibration result = calibration(std::vector<std::uint32_t>{0, 1, 1}, {rows, 2});
  CHECK(result.error == Approx((0.9 + 0.375) / 3));
  REQUIRE(result.bins.size() == 15);
  CHECK(result.bins[14].fragments == 2);
  CHECK(result.bins[14].confidence == Approx(0.95));
  CHECK(result.bins[14].accuracy == 0.5);
  CHECK(result.bins[9].fragments == 1);  // 9/15 < 0.625 <= 10/15
  CHECK(result.bins[0].fragments == 0);
  CHECK(result.bins[0].confidence == 0.0);
}

TEST_CASE("a bin includes its upper edge, the first also its lower edge") {
  const Calibration sure =
      calibration(std::vector<std::uint32_t>{0}, {std::vector<float>{1.0f, 0.0f}, 2});
  CHECK(sure.bins[14].fragments == 1);
  CHECK(sure.error == 0.0);
  const Calibration nothing =
      calibration(std::vector<std::uint32_t>{0}, {std::vector<float>{0.0f}, 1});
  CHECK(nothing.bins[0].fragments == 1);
  CHECK(nothing.error == 1.0);
}

TEST_CASE("certainty that is always wrong gives the largest error") {
  const std::vector<float> rows{1.0f, 0.0f, 0.0f, 1.0f};
  CHECK(calibration(std::vector<std::uint32_t>{1, 0}, {rows, 2}).error == 1.0);
}

TEST_CASE("without fragments the calibration error is 0") {
  CHECK(calibration({}, {{}, 2}).error == 0.0);
}

TEST_CASE("accuracy equal to confidence gives no error") {
  // Four at 0.75, three of them right.
  const std::vector<float> rows{0.75f, 0.25f, 0.75f, 0.25f, 0.75f, 0.25f, 0.75f, 0.25f};
  CHECK(calibration(std::vector<std::uint32_t>{0, 0, 0, 1}, {rows, 2}).error == 0.0);
}

TEST_CASE("calibration of unequal lengths is an internal error") {
  CHECK(test::error_of([] {
          calibration(std::vector<std::uint32_t>{0}, {{}, 2});
        }).code() == Errc::internal);
}

TEST_CASE("the fitted temperature makes a network as sure as it is right") {
  // Logits of 8 claim 0.9997, but three of four are right: 8 / T = ln 3.
  const std::vector<float> logits{8, 0, 8, 0, 8, 0, 8, 0};
  const std::vector<std::uint32_t> truth{0, 0, 0, 1};
  CHECK(fitted_temperature(logits, 2, truth) == Approx(8 / std::log(3)).epsilon(0.001));
}

TEST_CASE("no temperature makes a network surer than it is") {
  const std::vector<float> logits{1, 0, 0, 1};
  CHECK(fitted_temperature(logits, 2, std::vector<std::uint32_t>{0, 1}) == Approx(1));
}
