// SPDX-License-Identifier: Apache-2.0
//
// The state of an aggregator of an earlier version can be read, and its rounds replayed.
#include <catch2/catch.hpp>

#include "libfrag/rounds/coordinator.h"
#include "libfrag/weights/weights_reader.h"
#include "server/access/token_file.h"
#include "server/aggregator/replay.h"
#include "server/aggregator/sqlite_store.h"
#include "server/aggregator/state_directory.h"
#include "tests/compatibility/fixtures.h"

using namespace frag;
using namespace frag::aggregator;
using test::fixture_copy;

TEST_CASE("rounds that 0.1.0 closed give the recorded weights, bit for bit") {
  const test::TempDir dir;
  const auto state = fixture_copy(dir, "state");
  for (const std::int64_t job : {1, 2, 3}) {
    std::vector<std::int64_t> rounds;
    const Replay replayed = replay(state, job, [&](const ReplayedRound& round) {
      INFO("job " << job << ", round " << round.round);
      CHECK(round.equal);
      rounds.push_back(round.round);
    });
    CHECK(rounds == std::vector<std::int64_t>{1, 2});
    CHECK(replayed.different == 0);
    CHECK(replayed.not_kept == 0);
  }
}

TEST_CASE("a coordinator reads the jobs, rounds and measurements of 0.1.0") {
  const test::TempDir dir;
  SqliteStore store(fixture_copy(dir, "state") / "rounds.sqlite");
  const rounds::Coordinator coordinator(store, [] { return rounds::Millis(0); });
  CHECK(coordinator.newest_job() == 3);
  for (const std::int64_t job : {1, 2, 3}) {
    const rounds::JobStatus status = coordinator.status(job);
    CHECK(status.state == "finished");
    CHECK(status.history.size() == 2);
  }
  CHECK(coordinator.status(1).measurements.size() == 2);
  CHECK(coordinator.status(3).rule == "fedbuff");
}

TEST_CASE("weights of 0.1.0 can still be served") {
  const test::TempDir dir;
  const StateDirectory state(fixture_copy(dir, "state"));
  for (std::int64_t version = 0; version <= 8; ++version)
    CHECK(rounds::weights_fault(rounds::WeightsReader(state.weights(version))).empty());
}

TEST_CASE("tokens of 0.1.0 stay valid") {
  const test::TempDir dir;
  const auto state = fixture_copy(dir, "state");
  const auto tokens = read_tokens(token_file_in(state));
  REQUIRE(tokens);
  REQUIRE(tokens->size() == 1);
  CHECK(tokens->front().name == "bench");
}
