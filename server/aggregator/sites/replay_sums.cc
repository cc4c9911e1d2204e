// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/sites/replay_sums.h"

#include "libfrag/base/text.h"
#include "libfrag/secure_aggregation/board.h"
#include "libfrag/secure_aggregation/total.h"
#include "server/aggregator/state_directory.h"

namespace frag::aggregator {

bool replay_sums(const std::filesystem::path& state,
                 const std::function<void(const std::string& line)>& report) {
  if (!std::filesystem::is_directory(state)) return false;
  const StateDirectory directory(state);
  const sums::Board board(directory.sites(), [] { return 0.0; });
  if (!board.record()) return false;
  const sums::Job& job = board.record()->job;
  std::uint64_t repeated = 0, not_kept = 0;
  for (const sums::Sum& sum : board.record()->sums) {
    const std::string& title = sum.question.title;
    if (sum.stage == sums::Stage::refused) report(title + ": refused, so it has no total");
    if (sum.stage != sums::Stage::done) continue;
    ++(sum.pruned ? not_kept : repeated);
    if (sum.pruned) continue;
    if (add_parts(sum, job.terms, board.folder_of(sum.id), [](std::string_view) {}) != sum.total)
      throw Error(Errc::bad_input, title + ": the parts do not give the recorded total");
    report(title + ": " + count_of(sum.of(sums::Stage::parts).size(), "site") + ": equal");
  }
  if (not_kept > 0) report("skipped, because parts are not kept: " + count_of(not_kept, "sum"));
  report(job.name + ": " + count_of(repeated, "sum") + " repeated" +
         (repeated > 0 ? "; the totals are the recorded ones, bit for bit" : ""));
  return true;
}

}  // namespace frag::aggregator
