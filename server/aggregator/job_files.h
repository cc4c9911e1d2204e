// SPDX-License-Identifier: Apache-2.0
//
// Writes files about each job for spreadsheets and TensorBoard, and keeps them up to date:
//
//   jobs/3/rounds.csv                                  columns: job_tables.h
//   jobs/3/measurements.csv
//   jobs/3/workers/events.out.tfevents.fragagg         figures reported by workers
//   jobs/3/evaluation/events.out.tfevents.fragagg      measured figures
//
// TensorBoard shows the last two as two runs in one chart. All files are derived from the records.
// If the process was killed or the folder removed, the next start writes them again.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <thread>

#include "server/aggregator/job_source.h"

namespace frag::aggregator {

// Writes the files of `status` to `folder`/JOB. Files that are up to date are not touched. Errc::io
// if one cannot be written.
void write_job_files(const std::filesystem::path& folder, const rounds::JobStatus& status);

// Writes in its own thread, about a second after a change. An error is printed once to standard
// error, and writing is retried.
class JobFiles {
 public:
  JobFiles(JobSource jobs, std::filesystem::path folder);
  // Writes the last changes.
  ~JobFiles();
  JobFiles(const JobFiles&) = delete;
  JobFiles& operator=(const JobFiles&) = delete;

 private:
  void run();
  void write_changed();

  const JobSource jobs_;
  const std::filesystem::path folder_;

  // Used only by the thread.
  enum class Settled { written, removed };
  std::map<std::int64_t, Settled> settled_;  // jobs whose files no longer change
  std::int64_t current_ = 0, previous_ = 0;  // the last two jobs that ran
  std::uint64_t written_ = ~0ull;            // value of changes() when the files were written
  std::string trouble_;

  std::mutex mutex_;  // guards stopping_
  std::condition_variable stop_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace frag::aggregator
