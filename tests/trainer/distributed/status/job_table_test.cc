// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/status/job_table.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/base/formats/widest_line.h"
#include "tests/server/aggregator/watched_job.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("a job's state is shown as tables") {
  rounds::JobStatus status;
  status.job = 2;
  status.name = "gels";
  status.state = "open";
  status.rounds = 6;
  status.nodes = 4;
  status.needed = 3;
  status.weights = 1;
  status.history = {{{.taken = 3, .late = 1}, 1, "closed", 4, 12.34},
                    {{.taken = 1}, 2, "open", 4, 2}};
  status.workers = {{.name = "desk-1", .state = "training", .taken = 1, .late = 0}};
  CHECK(format_job(status) ==
        "job 2 \"gels\": open, 1 of 6 rounds closed, quorum 3 of 4, weights version 1\n"
        "\n"
        "round     nodes  taken  late  refused  reissued   sec\n"
        "1             4      3     1        0         0  12.3\n"
        "2 (open)      4      1     0        0         0   2.0\n"
        "\n"
        "worker     state  taken  late\n"
        "desk-1  training      1     0\n");
  CHECK(format_round_line(status.history[0]) == "round 1: 4 nodes, 3 taken, 1 late so far, 12.3 s");
}

TEST_CASE("a job's tables gain columns if there are values for them") {
  CHECK(format_job(frag::testing::watched_job()) ==
        "job 1 \"gels\": open, 2 of 6 rounds closed, quorum 3 of 4, weights version 2\n"
        "\n"
        "round     nodes  taken  late  refused  reissued   sec  received    loss    acc\n"
        "1             4      3     1        1         6  12.3   2.9 KiB  1.5000  0.600\n"
        "2             4      3     0        0         0  10.0   2.9 KiB\n"
        "3 (open)      4      1     0        0         0   2.0       0 B\n"
        "\n"
        "measured after round  version  fragments  accuracy    loss\n"
        "0                           0        500     0.100  2.3000\n"
        "1                           1        500     0.700  1.2500\n"
        "\n"
        "worker     state  taken  late  fragments/s\n"
        "desk-1  training      4     0        120.5\n"
        "desk-2      gone      3     1         80.0\n");
}

TEST_CASE("a job's headline gives the pause's reason, and the rule if it is not the mean") {
  auto status = frag::testing::watched_job();
  status.state = "paused";
  status.reason = "the disk is full";
  status.rule = "fedadam";
  CHECK(format_headline(status) ==
        "job 1 \"gels\": paused (the disk is full), 2 of 6 rounds closed, quorum 3 of 4, rule "
        "fedadam, "
        "weights version 2");
}

TEST_CASE("a job's tables fit 80 columns with long numbers and names") {
  auto status = frag::testing::watched_job();
  rounds::RoundStatus& round = status.history.back();
  round.round = 10000;
  round.seconds = 123456.7;
  round.received = std::uint64_t{1023} << 20;
  round.refused = round.reissued = 100000;
  status.workers.front().name = std::string(120, 'w');
  CHECK(frag::testing::widest_line(format_rounds(status)) <= 80);
  CHECK(frag::testing::widest_line(format_workers(status)) <= 80);
}
