// SPDX-License-Identifier: Apache-2.0
//
// The aggregator's state of federated jobs, which it stores in a folder:
//
//   files/DIGEST       what the lead gives to the sites
//   JOB/job.json       jobs are numbered from 1; only the newest is read
//   JOB/SUM/sum.json   the record of a sum; sums are numbered from 1
//   JOB/SUM/part-SITE, JOB/SUM/total
//
// A change is durable before it is visible, so a call that throws Errc::io can be repeated. After a
// restart, the current stage gets its times in full again. One thread at a time. Errors:
// Errc::not_found for an unknown job or sum, Errc::refused if the state forbids the call.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/secure_aggregation/sum.h"

namespace frag::sums {

// Seconds since the Unix epoch.
using Clock = std::function<double()>;

// The newest job, with all its sums.
struct JobRecord {
  std::int64_t number = 0;
  Job job;
  std::optional<Outcome> outcome = {};  // once it has ended
  std::vector<Sum> sums = {};
  std::map<std::string, double> heard = {};   // when each site last asked for its turn; not stored
  std::map<std::string, double> pulses = {};  // when each site last sent a heartbeat; not stored
};

class Board {
 public:
  // How many of the newest completed sums keep their files, for the lead and for a replay.
  static constexpr std::size_t kKeptSums = 2;

  Board(std::filesystem::path folder, Clock clock);

  const std::optional<JobRecord>& record() const { return record_; }
  double now() const { return clock_(); }
  // Returns the path files/DIGEST and creates its folder. Errc::not_found for a malformed digest.
  std::filesystem::path file(const std::string& digest) const;
  std::filesystem::path folder_of(const std::string& sum) const;
  std::filesystem::path total_of(const std::string& sum) const { return folder_of(sum) / "total"; }
  const Sum& find(const std::string& sum) const { return record_->sums[index_of(sum)]; }

  // --- For the lead. Each call can be repeated.

  // Starts `job`. Errc::refused while another job has not ended, unless `replaces` is set.
  void submit(const Job& job, bool replaces);
  // Returns the id of the sum for `question`, and opens a new sum unless an unrefused one exists.
  // The question's files must have been uploaded.
  std::string ask(const std::string& job, const Question& question);
  void end(const std::string& job, const Outcome& outcome);

  // --- For a site.

  Turn turn(const std::string& site);
  void pulse(const std::string& site);
  // Records a site's answer, with errors as add_answer(). Calls `store` first if the answer is new.
  void answer(const std::string& sum, const std::string& site, Stage stage, Json answer,
              const std::function<void()>& store = {});
  void decline(const std::string& sum, const std::string& site, const std::string& reason);
  // Marks the site as late: its answer was ready only after the sum had continued without it.
  void note_late(const std::string& sum, const std::string& site);

  // --- For the aggregator.

  // Ends the current stage if it is complete or timed out; true if so. answer() calls this itself.
  bool advance();
  // Returns the sum in Stage::adding, whose parts are ready to be added; nullptr if there is none.
  const Sum* adding() const;
  // Marks the sum as done. `total` is the digest of the total's file, which must be on the disk.
  void close(const std::string& sum, const std::string& total);
  void refuse(const std::string& sum, const std::string& reason);

 private:
  void load();
  std::filesystem::path folder_at(std::size_t index) const;
  std::size_t index_of(const std::string& sum) const;
  const JobRecord& job_named(const std::string& job) const;
  void write_job(const JobRecord& record) const;
  void commit(std::size_t index, Sum sum);
  bool waits_for(const Sum& sum, const std::string& site) const;
  void prune(std::size_t kept);

  const std::filesystem::path folder_;
  const Clock clock_;
  std::optional<JobRecord> record_;
  // When the current stage began, and when it got its quorum.
  double began_ = 0;
  std::optional<double> reached_;
};

}  // namespace frag::sums
