// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/heartbeat.h"

#include <catch2/catch.hpp>
#include <chrono>

#include "libfrag/http/server/server.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;
using std::chrono::milliseconds;

namespace {

constexpr char kPath[] = "/v1/tasks/3-2-0-1";

// Answers heartbeats with a status, and has one job, which closes a round at each request.
struct Aggregator {
  int status;
  std::atomic<int> beats{0};
  std::atomic<int> closed{0};
  http::Server server{{}, [this](http::Request& request) {
                        if (request.path != kPath + std::string("/heartbeat")) {
                          const Json job{{"job", 3}, {"state", "open"}, {"closed", ++closed}};
                          return http::Response::json({{"jobs", {job}}});
                        }
                        ++beats;
                        return status == 200 ? http::Response::json({{"lease_s", 0.1}})
                                             : http::Response::problem(status, "no");
                      }};

  HeartbeatOptions options() const {
    return {.url = server.url(),
            .token = "t",
            .join_token = "",
            .path = kPath,
            .job = 3,
            .lease_s = 0.1,
            .why_over = [](const JobBrief& job) {
              return job.closed >= 3 ? "round 3 has closed" : "";
            }};
  }
};

void wait_until(const std::function<bool()>& true_at_last) {
  for (int i = 0; i < 6000 && !true_at_last(); ++i) std::this_thread::sleep_for(milliseconds(10));
  REQUIRE(true_at_last());
}

}  // namespace

TEST_CASE("heartbeats stop telling of a trouble once the task moves again") {
  std::atomic<int> with_trouble{0}, without{0}, done{0};
  std::atomic<bool> moves{false};
  const http::Server server({}, [&](http::Request& request) {
    ++(http::read_body(request, 4096).find("trouble") == std::string::npos ? without
                                                                           : with_trouble);
    return http::Response::json({{"lease_s", 0.1}});
  });
  const Heartbeat heartbeat({server.url(), "t", "", kPath, 3, 0.1, {}, 0, [&] {
                               return rounds::Beat{.done = moves ? ++done : done.load()};
                             }});
  heartbeat.tell_trouble("the line broke");
  wait_until([&] { return with_trouble >= 5; });
  const int before = without;
  moves = true;
  wait_until([&] { return without > before; });
}

TEST_CASE("a lost lease is wanted until its result is no longer needed") {
  Aggregator aggregator{409};
  const Heartbeat heartbeat(aggregator.options());
  wait_until([&] { return !heartbeat.wanted(); });
  CHECK(aggregator.closed == 3);
  try {
    heartbeat.expect_wanted();
    FAIL("it is wanted");
  } catch (const GivenUp& lease) {
    CHECK(lease.why == "round 3 has closed");
  }
}

TEST_CASE("a held lease is kept alive and wanted") {
  Aggregator aggregator{200};
  const Heartbeat heartbeat(aggregator.options());
  wait_until([&] { return aggregator.beats >= 3; });
  CHECK(heartbeat.wanted());
  CHECK(aggregator.closed == 0);
}

TEST_CASE("a heartbeat that gets a 404 is not repeated") {
  Aggregator aggregator{404};
  const Heartbeat heartbeat(aggregator.options());
  wait_until([&] { return aggregator.beats >= 1; });
  std::this_thread::sleep_for(milliseconds(300));
  CHECK(aggregator.beats == 1);
  CHECK(heartbeat.wanted());
}

TEST_CASE("a read is given up once its lease is no longer wanted") {
  Aggregator aggregator{409};
  const Heartbeat heartbeat(aggregator.options());
  const auto silent_mirror = [](const std::function<bool()>& cancelled) -> int {
    wait_until(cancelled);
    throw Error(Errc::unavailable, "broken off");
  };
  CHECK_THROWS_AS(heartbeat.read_while_wanted(silent_mirror), GivenUp);
}
