// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/replay.h"

#include <algorithm>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/rounds/aggregate.h"
#include "libfrag/rounds/coordinator.h"
#include "server/aggregator/sqlite_store.h"
#include "server/aggregator/state_directory.h"

namespace frag::aggregator {
namespace {

using rounds::Closing;

// A temporary folder for recomputed weights. Holds the newest two versions.
class Scratch {
 public:
  explicit Scratch(const std::filesystem::path& root) : root_(root / "replay") {
    remove();
    std::filesystem::create_directory(root_);
  }
  ~Scratch() { remove(); }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;

  std::filesystem::path weights(std::int64_t round) const {
    return root_ / ("weights" + parity(round));
  }
  std::filesystem::path memory(std::int64_t round) const {
    return root_ / ("memory" + parity(round));
  }

 private:
  static std::string parity(std::int64_t round) { return round % 2 == 0 ? "0" : "1"; }
  void remove() {
    std::error_code ignored;
    remove_tree(root_, ignored);
  }

  const std::filesystem::path root_;
};

bool has_all_results(const StateDirectory& directory, const Closing& round) {
  return std::all_of(round.results.begin(), round.results.end(),
                     [&](const Closing::Result& result) {
                       return std::filesystem::exists(directory.result(result.task, result.digest));
                     });
}

// The longest run of closed rounds, up to the newest, whose results are all on disk. `not_kept`
// counts the closed rounds before it.
std::vector<Closing> kept_rounds(const StateDirectory& directory,
                                 const rounds::Coordinator& coordinator, std::int64_t job,
                                 std::int64_t& not_kept) {
  std::vector<Closing> kept;
  const std::int64_t closed = totals_of(coordinator.status(job, 0)).closed;
  not_kept = closed;
  for (std::int64_t round = closed; round >= 1; --round) {
    Closing again = coordinator.closed(job, round);
    if (!has_all_results(directory, again)) break;
    kept.push_back(std::move(again));
    --not_kept;
  }
  std::reverse(kept.begin(), kept.end());
  // The first round needs its base weights on disk.
  while (!kept.empty() && !std::filesystem::exists(directory.weights(kept.front().base))) {
    kept.erase(kept.begin());
    ++not_kept;
  }
  return kept;
}

rounds::StepFiles files_of(const StateDirectory& directory, const Scratch& scratch,
                           const Closing& round, bool first) {
  rounds::StepFiles files;
  files.base = first ? directory.weights(round.base) : scratch.weights(round.round - 1);
  for (const Closing::Result& result : round.results) {
    files.results.push_back(directory.result(result.task, result.digest));
  }
  files.next = scratch.weights(round.round);
  if (round.round > 1)
    files.memory = first ? directory.memory(round.base) : scratch.memory(round.round - 1);
  files.next_memory = scratch.memory(round.round);
  return files;
}

}  // namespace

Replay replay(const std::filesystem::path& state, std::optional<std::int64_t> wanted,
              const std::function<void(const ReplayedRound&)>& report) {
  if (!std::filesystem::is_directory(state)) {
    throw Error(Errc::not_found, "there is no state directory " + state.string());
  }
  const StateDirectory directory(state);
  SqliteStore store(directory.database());
  const rounds::Coordinator coordinator(store, [] { return rounds::Millis{0}; });
  Replay replay;
  replay.job = wanted ? *wanted : coordinator.newest_job();
  if (coordinator.job(replay.job).spec.compute) {
    throw Error(Errc::usage, "job " + std::to_string(replay.job) +
                                 " averages no weights, so there is nothing to replay; name a "
                                 "training with --job");
  }
  const std::vector<Closing> kept =
      kept_rounds(directory, coordinator, replay.job, replay.not_kept);
  if (kept.empty()) {
    throw Error(Errc::not_found,
                "job " + std::to_string(replay.job) +
                    " cannot be replayed: it has no closed round with results on disk (set a "
                    "job's \"keep\" to 0 to keep all results)");
  }
  const Scratch scratch(state);
  for (const Closing& round : kept) {
    const auto files = files_of(directory, scratch, round, &round == &kept.front());
    const rounds::Aggregated made = rounds::aggregate(files, round.rule, round.step);
    const bool equal = coordinator.weights(round.version)->digest == made.digest;
    ++replay.rounds;
    replay.different += !equal;
    report({round.round, round.version, static_cast<std::int64_t>(round.results.size()), equal});
  }
  return replay;
}

}  // namespace frag::aggregator
