// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/sweep/evolving.h"

#include <algorithm>

#include "libfrag/base/events.h"
#include "libfrag/base/stop.h"
#include "trainer/fit/sweep/evolution.h"

namespace frag::trainer {
namespace {

bool has_open_run(const Sweep& sweep) {
  return std::ranges::any_of(sweep.rows(), [](const SweepRow& row) { return !row.record; });
}

FitTask first_task(const SweepRun& run, Access& access, FitPlan& plan) {
  plan = plans_of(run.config, access.catalog()).front();
  return {run.config, access, plan};
}

}  // namespace

void evolve(const SweepFile& file, const SettleRun& settle, Access& access, Sweep& sweep,
            Evolving how) {
  FitPlan plan;
  const SweepRun first = settle(plan_runs(file).front());
  Evolution evolution(file, first_task(first, access, plan).settings().epochs,
                      watch_of(first.config));
  for (bool is_first = true;; is_first = false) {
    std::vector<std::string> names;  // empty for settings that are not trained
    for (const SweptSettings& settings : evolution.next()) {
      std::string& name = names.emplace_back();
      try {
        SweepRun run = settle(settings);
        run.operations = first_task(run, access, plan).size().operations;
        run.config.hurdles = evolution.hurdles(*run.operations);
        if (sweep.add(run)) name = run.name;
      } catch (const Error& error) {
        if (is_first || error.code() != Errc::usage) throw;
        tell_note(std::string("skipped: ") + error.what());
      }
    }
    if (names.empty() || (how == Evolving::list && has_open_run(sweep))) return;
    if (how == Evolving::train) sweep.train();
    while (has_open_run(sweep)) {
      if (wait_for_stop(std::chrono::seconds(1))) throw_if_stopped();
      sweep.train();
    }
    const std::vector<SweepRow> all = sweep.rows();
    std::vector<SweepRow> rows;
    for (const std::string& name : names)
      rows.push_back(name.empty() ? SweepRow() : *std::ranges::find(all, name, &SweepRow::run));
    evolution.tell(rows);
  }
}

}  // namespace frag::trainer
