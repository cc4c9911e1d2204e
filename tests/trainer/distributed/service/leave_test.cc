// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/service/leave.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

namespace frag::trainer {

TEST_CASE("hours may pass midnight, and whole days add to them") {
  constexpr int kSunday = 0, kMonday = 1;
  const Hours hours("18-07:30, 12:00-13:00,sun");
  for (const int minute : {0, 7 * 60 + 29, 12 * 60, 18 * 60, 24 * 60 - 1})
    CHECK(hours.include(kMonday, minute));
  for (const int minute : {7 * 60 + 30, 13 * 60, 18 * 60 - 1}) {
    CHECK_FALSE(hours.include(kMonday, minute));
    CHECK(hours.include(kSunday, minute));
    CHECK(Hours().include(kMonday, minute));
  }
  for (const char* wrong : {"18", "18-18", "25-3", "7:60-9", "6pm-7am", "mon-fri", "18-7,"})
    CHECK_THROWS_WITH(Hours(wrong), Catch::Contains("as in 18:00-07:30"));
}

TEST_CASE("a machine runs on battery if its own is drained, not that of a mouse") {
  const test::TempDir supplies;
  const auto supply = [&](const std::string& name, const char* file, const char* text) {
    std::filesystem::create_directories(supplies / name);
    test::write_text(supplies / name / file, text);
  };
  CHECK_FALSE(runs_on_battery(supplies / "missing"));
  supply("mouse", "status", "Discharging\n");
  supply("mouse", "scope", "Device\n");
  supply("BAT0", "status", "Not charging\n");
  CHECK_FALSE(runs_on_battery(supplies / ""));
  supply("BAT0", "status", "Discharging\n");
  CHECK(runs_on_battery(supplies / ""));
  supply("AC", "type", "Mains\n");
  supply("AC", "online", "0\n");
  CHECK(runs_on_battery(supplies / ""));
  supply("AC", "online", "1\n");
  CHECK_FALSE(runs_on_battery(supplies / ""));
}

TEST_CASE("a USB port that feeds a device is no battery") {
  const test::TempDir supplies;
  std::filesystem::create_directories(supplies / "port");
  test::write_text(supplies / "port" / "type", "USB\n");
  test::write_text(supplies / "port" / "status", "Discharging\n");
  CHECK_FALSE(runs_on_battery(supplies / ""));
}

}  // namespace frag::trainer
