// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/service/standing.h"

#include <catch2/catch.hpp>
#include <stdexcept>

#include "libfrag/base/error.h"

namespace frag::trainer {

TEST_CASE("a worker says why it fails, and starts afresh after an error of LibTorch") {
  struct Replaced {
    bool is_damaged;
    std::chrono::seconds pause;
  };
  const bool is_ours = GENERATE(false, true);
  std::vector<std::string> excuses;
  const Standing standing{
      .on_battery = true,
      .say = [](const std::string&) {},
      .excuse = [&](const std::string& why,
                    bool is_failure) { excuses.push_back(is_failure ? why : ""); },
      .refresh =
          [](bool is_damaged, std::chrono::seconds pause) {
            throw Replaced{is_damaged, pause};
          },
      .resumes = std::chrono::seconds(2)};
  try {
    stand_by(standing, [&](const std::function<void()>&) {
      if (is_ours) throw Error(Errc::io, "broken");
      throw std::runtime_error("broken");
    });
    FAIL("it has not asked for a new process");
  } catch (const Replaced& replaced) {
    CHECK(replaced.is_damaged == !is_ours);
    CHECK(replaced.pause.count() == 4);
  }
  CHECK(excuses == std::vector<std::string>{"broken"});
}

}  // namespace frag::trainer
