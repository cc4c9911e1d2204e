// SPDX-License-Identifier: Apache-2.0
//
// An owner's side of a grid, for commands that give work to it. Jobs have names that follow from
// their work, so a command that was stopped finds them again.
//
// Every call outlasts a restart of the aggregator. Errors as AggregatorLink; Errc::refused if
// a job was stopped. One thread at a time.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "libfrag/http/invitation.h"
#include "libfrag/settings/train_spec.h"
#include "trainer/distributed/client/aggregator_link.h"
#include "trainer/distributed/worker/computed_part.h"
#include "trainer/grid/deliveries.h"
#include "trainer/grid/grid_data.h"

namespace frag::trainer {

struct GridWork {
  std::string name;
  rounds::Computation compute;
  double seconds_of_part = 0;  // after a few times as long, idle workers do a part again
  // The weights that its workers get, and what their card says. Default: none that matter.
  std::string weights = {};
  std::string model = "none";
  std::string module_sha256 = {};
  Json calls = {};  // as in JobSpec
};

// Weights for workers, whose card does not tell which images they have learned from.
std::string without_seen_images(std::string weights);

class Grid {
 public:
  // Errc::refused unless it is the invitation of an owner.
  explicit Grid(const std::filesystem::path& invitation);
  // Says what remains on the grid if finish() was not called.
  ~Grid();
  Grid(const Grid&) = delete;
  Grid& operator=(const Grid&) = delete;

  const std::string& address() const { return invited_.address; }
  // Says that its work is features and training, and returns the precision of the features.
  // Processors round 8 and 16 bits so differently that results can hardly be checked, so that is 32
  // bits unless the user names another. Only in 32 bits do pip workers count.
  Precision expect_features(Precision wanted);
  // Says that its work is a prediction, and whether pip workers can run that model.
  void expect_prediction(bool suits_pip_workers) { suits_pip_workers_ = suits_pip_workers; }
  // The bytes that its owner may have there.
  std::uint64_t quota();
  // The number of workers that can take such work. While there is none, it says so and waits.
  std::int64_t workers();
  // The links of those that have measured theirs; it waits a little for those that are doing so.
  // nullopt if the aggregator is older than 0.7.0.
  std::optional<std::vector<rounds::Link>> links();

  // Whether some of them run a job's calls, which they do in 32 bits.
  bool has_pip_workers();

  // Whether no worker could do one of its jobs, so that the caller should compute by itself.
  bool has_failed() const { return computes_here_; }

  // Takes the results of the job of that name that an earlier command has left, if there is one.
  // Returns whether it has come to its end.
  bool rejoin(const std::string& name, const PartTaker& taker);
  // Returns true if parts were dropped as wrong, so that another job should compute them. If no
  // worker can do the job, it says so, and this and all later calls leave the work to the caller.
  bool compute(const GridData& data, const GridWork& work, const PartTaker& taker);
  // Follows the job of that name, or else submits it in place of the training before. Returns its
  // last version. `phase` names its progress.
  std::string train(const GridData& data, const rounds::JobSpec& job, const std::string& weights,
                    const std::string& phase);

  // Removes the jobs that have computed, and with them the copies that no training has read.
  void finish();

 private:
  std::optional<Json> job_named(const std::string& name);
  void remove(std::int64_t job);
  void host(const GridData& data, std::uint64_t bytes_of_job);
  void bar(std::int64_t job, const std::string& worker);
  std::int64_t submit(const GridData& data, rounds::JobSpec job, const std::string& weights);
  rounds::JobStatus follow(std::int64_t job, Deliveries* deliveries, const std::string& phase = {});
  void collect(std::int64_t job, Deliveries& deliveries);
  bool is_beyond_workers(const rounds::JobStatus& status);
  template <class Ask>
  auto persist(const Ask& ask);

  const std::filesystem::path file_;
  const http::Invitation invited_;
  AggregatorLink link_;
  std::optional<std::int64_t> computed_;  // its workers wait for the next job until it is removed
  std::optional<std::int64_t> running_, trained_;
  std::map<std::string, std::vector<std::filesystem::path>>
      hosted_;  // the originals, by id of a copy
  WorkerFindings findings_;
  bool computes_here_ = false, suits_pip_workers_ = false;
};

}  // namespace frag::trainer
