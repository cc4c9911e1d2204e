// SPDX-License-Identifier: Apache-2.0
//
// The jobs of sites that an aggregator holds, in a folder:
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
  std::map<std::string, double> heard = {};   // when each site last called; not stored
  std::map<std::string, double> pulses = {};  // the same for its signs of life
};

class Board {
 public:
  // The newest sums keep their files, for the lead and for a replay.
  static constexpr std::size_t kKeptSums = 2;

  Board(std::filesystem::path folder, Clock clock);

  const std::optional<JobRecord>& record() const { return record_; }
  double now() const { return clock_(); }
  // Creates its folder. Errc::not_found if this is not a digest.
  std::filesystem::path file(const std::string& digest) const;
  std::filesystem::path folder_of(const std::string& sum) const;
  std::filesystem::path total_of(const std::string& sum) const { return folder_of(sum) / "total"; }
  const Sum& find(const std::string& sum) const { return record_->sums[index_of(sum)]; }

  // --- For the lead. Each call can be repeated.

  // Refused while another job has not ended, unless this one `replaces` it.
  void submit(const Job& job, bool replaces);
  // Returns the id of the sum for this question. Opens one unless there is one that was not
  // refused. Its files must be there.
  std::string ask(const std::string& job, const Question& question);
  void end(const std::string& job, const Outcome& outcome);

  // --- For a site.

  Turn turn(const std::string& site);
  void pulse(const std::string& site);
  // As add_answer(). `store` is called before a new answer is recorded.
  void answer(const std::string& sum, const std::string& site, Stage stage, Json answer,
              const std::function<void()>& store = {});
  void decline(const std::string& sum, const std::string& site, const std::string& reason);
  // Notes that the site had its answer only after the sum had continued.
  void note_late(const std::string& sum, const std::string& site);

  // --- For the aggregator.

  // Ends a stage that is complete or out of time; true if it did. Answers do this themselves.
  bool advance();
  // The sum whose parts are to be added; nullptr if there is none.
  const Sum* adding() const;
  // `total` is the digest of its durable file.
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
