// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/simulation/kept_simulation.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

namespace frag::trainer {
namespace {

struct PowerCut {};

// One worker is late, and workers keep momentum, and with dgc what they did not send.
constexpr const char* kKeptJob = R"(
mirrors = ["http://127.0.0.1:1"]
input = 16
nodes = 3
rounds = 5
quorum = 2
[sample]
count = 6
)";

}  // namespace

TEST_CASE("a simulation that is cut off again and again ends as one that is not") {
  const test::TempDir place, kept;
  const std::vector<std::string> places{test::small_dataset(place).string()};
  const std::string more = GENERATE("", "[compression]\nwire = 'dgc'", "[rule]\nname = 'async'",
                                    "[rule]\nname = 'aeasgd'\n[local]\nsteps = 2");
  std::string text = kKeptJob + more;
  if (more.starts_with("[rule]")) text.erase(text.find("quorum"), 10);
  const PreparedJob job = prepare_job(parse_job_file(text, "test"), places);
  const FleetSettings fleet{.workers = 3, .speeds = "1*2, 0.4", .rate = 1, .failures = 0.1};
  SimulatedTraining whole(job, places, std::nullopt);
  const double seconds = run_virtual_rounds(job.job, fleet, whole).seconds;

  // Each process saves after the first round that is new to it.
  for (std::int64_t last = 1; last < job.job.rounds; ++last) {
    SimulatedTraining work(job, places, std::nullopt);
    std::int64_t round = 0;
    const auto cut_off = [&](const auto&...) {
      if (++round == last) throw PowerCut();
    };
    CHECK_THROWS_AS(KeptSimulation(kept.path(), job, fleet, work).run(cut_off), PowerCut);
  }
  for (int again = 0; again < 2; ++again) {
    SimulatedTraining work(job, places, std::nullopt);
    CHECK(KeptSimulation(kept.path(), job, fleet, work).run({}).seconds == seconds);
    CHECK((work.newest_weights() == whole.newest_weights()));
  }
}

}  // namespace frag::trainer
