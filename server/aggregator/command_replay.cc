// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/command_replay.h"

#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "server/aggregator/replay.h"
#include "server/aggregator/sites/replay_sums.h"
#include "server/listen.h"

namespace frag::aggregator {
namespace {

void run(const std::string& state, std::optional<std::int64_t> job) {
  raise_file_limit();
  const auto print = [](const std::string& line) { std::printf("%s\n", line.c_str()); };
  if (!job && replay_sums(state, print) && std::filesystem::is_empty(state + "/weights")) return;
  const Replay done = replay(state, job, [](const ReplayedRound& round) {
    std::printf("round %lld: %lld results, weights %lld: %s\n", static_cast<long long>(round.round),
                static_cast<long long>(round.results), static_cast<long long>(round.version),
                round.equal ? "equal" : "DIFFERENT");
  });
  if (done.not_kept > 0) {
    std::printf(
        "%lld earlier rounds were skipped: their results are no longer kept (see the job's "
        "\"keep\")\n",
        static_cast<long long>(done.not_kept));
  }
  if (done.different > 0) {
    throw Error(Errc::bad_input, "job " + std::to_string(done.job) + ": " +
                                     std::to_string(done.different) + " of " +
                                     count_of(static_cast<std::uint64_t>(done.rounds), "round") +
                                     " did not give the recorded weights");
  }
  std::printf("job %lld: %s repeated; the weights are the recorded ones, bit for bit\n",
              static_cast<long long>(done.job),
              count_of(static_cast<std::uint64_t>(done.rounds), "round").c_str());
}

}  // namespace

void add_replay_command(cli::Command& program) {
  struct Arguments {
    std::string state;
    std::optional<std::int64_t> job;
  };
  const auto arguments = std::make_shared<Arguments>();
  cli::Command& command = program.command(
      "replay",
      "Recompute a job's rounds from its recorded results and compare the weights bit for bit",
      "fragagg replay --state rounds\n  fragagg replay --state rounds --job 3");
  command.option("--state", arguments->state, "State directory; fragagg must not be running on it")
      .value_name("DIR")
      .required();
  command.option("--job", arguments->job, "Number of the job")
      .positive()
      .default_text("the one that started last");
  command.action([arguments] { run(arguments->state, arguments->job); });
}

}  // namespace frag::aggregator
