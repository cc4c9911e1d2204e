// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/service/leave.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"
#include "tests/trainer/distributed/service/guest_rules.h"

namespace frag::trainer {

TEST_CASE("hours may pass midnight, and whole days add to them") {
  for (const Json& row : guest_rules("hours")) {
    INFO(json_text(row));
    const Hours hours(row.at("text").get<std::string>());
    const int day = row.at("weekday").get<int>();
    for (const Json& minute : row.at("computes")) CHECK(hours.include(day, minute.get<int>()));
    for (const Json& minute : row.at("rests")) {
      CHECK_FALSE(hours.include(day, minute.get<int>()));
      CHECK(Hours().include(day, minute.get<int>()));
    }
  }
  for (const Json& wrong : guest_rules("wrong_hours"))
    CHECK_THROWS_WITH(Hours(wrong.get<std::string>()), Catch::Contains("as in 18:00-07:30"));
  CHECK_THROWS(Hours("18-7,"));
}

TEST_CASE("a machine runs on battery if its own is drained, not that of a mouse or a USB port") {
  for (const Json& row : guest_rules("power")) {
    INFO(json_text(row));
    const test::TempDir folder;
    for (const auto& [name, text] : row.at("files").items()) {
      const std::filesystem::path file = folder / "supplies" / name;
      std::filesystem::create_directories(file.parent_path());
      test::write_text(file, text.get<std::string>() + "\n");
    }
    CHECK(runs_on_battery(folder / "supplies") == row.at("rests").get<bool>());
  }
}

}  // namespace frag::trainer
