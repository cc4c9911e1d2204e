// SPDX-License-Identifier: Apache-2.0
//
// A sweep: trains the runs of a bag one after the other, each like `fragtrain fit --resume`.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "trainer/fit/cross_validation.h"
#include "trainer/fit/sweep/sweep_bag.h"
#include "trainer/fit/sweep/sweep_table.h"

namespace frag::trainer {

struct SweepRun {
  std::string name;        // in the bag
  SweptSettings settings;  // contained in `config`
  FitConfig config;
  std::optional<std::int64_t> operations = {};  // as in SweepRow
};

// Gives each run its name and folder, and keeps only the first of equal runs, with a note.
// Throws Errc::usage that begins with `file` and the run's settings if these
// contradict each other or do not fit the dataset, or if there is no validation to rank by. All
// runs read from `access`.
std::vector<SweepRun> settle_runs(std::vector<SweepRun> runs, const std::string& file,
                                  const SweepBag& bag, Access& access);

// The record holds a failure that is due to the run's own settings or files; others are thrown.
SweepRecord train_run(const SweepRun& run, Access& access);

enum class FailedRuns { keep, retry };

// One thread at a time; the bag and the access must outlive it.
class Sweep {
 public:
  // Gets runs that this process has claimed, and may have others train them. For each of those, it
  // fills the folder and calls `finished`.
  using Finished = std::function<void(const SweepRun&, const SweepRecord&)>;
  using Elsewhere = std::function<void(const std::vector<const SweepRun*>&, const Finished&)>;

  // `runs` are settled. It tells a result for each run.
  Sweep(const std::vector<SweepRun>& runs, const SweepBag& bag, Access& access, FailedRuns failed,
        Elsewhere elsewhere = {});

  // False, and nothing changes, if it has a run of that name.
  bool add(const SweepRun& run);

  // Trains until every run is finished or taken by another process. If a run fails because of its
  // own settings or files, the failure is recorded and the next run starts. An error that would
  // affect every run ends the sweep, and so does a stop signal (Errc::interrupted, with the command
  // that resumes). The table is replaced after every run.
  void train();

  std::vector<SweepRow> rows() const;
  Watch watch() const;

 private:
  bool is_over(const SweepRun& run) const;
  bool take(std::size_t index);
  void hand_out();
  void keep(std::size_t index, const SweepRecord& record);
  void say(std::size_t index, const SweepRecord& record) const;
  void write_table() const;

  std::vector<SweepRun> runs_;
  const SweepBag& bag_;
  Access& access_;
  const FailedRuns failed_;
  const Elsewhere elsewhere_;
  std::map<std::string, SweepRecord> to_retry_;  // per run: earlier failures to retry
};

}  // namespace frag::trainer
