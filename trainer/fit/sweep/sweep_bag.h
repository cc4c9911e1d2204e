// SPDX-License-Identifier: Apache-2.0
//
// DIR: the bag of a sweep's runs. Any number of processes may take runs from it, also on several
// machines that share the folder.
//
//   run-0123456789ab/              a run as `fragtrain fit` leaves it (trainer/fit/run_folder.h)
//   bag/run-0123456789ab.json      its outcome (sweep_record.h); only after it is finished
//   bag/run-0123456789ab.lock      held by the process that trains it
//   bag/table.lock                 held by the process that writes sweep.csv
//   sweep.csv                      the ranked table
//
// A run is named after its settings, so a changed sweep file still finds the runs that it shares.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/file_lock.h"
#include "trainer/fit/sweep/sweep_record.h"

namespace frag::trainer {

// "run-0123456789ab": a digest of everything that determines the run's weights.
std::string run_name(const Json& identity);

// One thread at a time.
class SweepBag {
 public:
  // Creates nothing yet. Throws Errc::usage if the folder holds something other than a sweep.
  explicit SweepBag(std::filesystem::path folder);

  // Creates the folder if necessary.
  void make() const;

  std::filesystem::path run_folder(const std::string& run) const { return folder_ / run; }
  std::filesystem::path table_path() const;

  // Reserves a run for this process until the claim is destroyed; nullopt if another process has
  // it. Errors as FileLock.
  std::optional<FileLock> claim(const std::string& run) const;

  // nullopt if the run is not finished or its folder was removed since. Throws Errc::bad_input if
  // the file is not a record.
  std::optional<SweepRecord> record(const std::string& run) const;
  void keep(const std::string& run, const SweepRecord& record) const;

  // Writes the table, from records read while no other process writes it.
  template <class MakeTable>
  void write_table(MakeTable make_table) const {
    const FileLock lock = FileLock::wait(table_lock());
    replace_table(make_table());
  }

  // Runs in the folder that are not in `runs`, by name.
  std::vector<std::string> others(const std::vector<std::string>& runs) const;

 private:
  std::filesystem::path record_path(const std::string& run) const;
  std::filesystem::path table_lock() const;
  void replace_table(const std::string& table) const;

  std::filesystem::path folder_;
  std::filesystem::path bag_;
};

}  // namespace frag::trainer
