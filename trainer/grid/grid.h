// SPDX-License-Identifier: Apache-2.0
//
// An owner's side of a grid, for commands that give work to it. Jobs have names that follow from
// their work, so a command that was stopped finds them again.
//
// Every call outlasts a restart of the aggregator. Errors as AggregatorLink; Errc::refused if
// a job was stopped. One thread at a time. While a job computes, a second thread makes all
// requests, so that the caller's is free to check results and to compute.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <filesystem>
#include <functional>
#include <mutex>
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
  // For share_work(): the encoders that the weights began with, as in SeenSources.
  std::vector<std::string> published = {};
};

struct GridOrder {
  const GridData& data;
  const GridWork& work;
};

// Weights for workers, whose card does not tell which images they have learned from, and has no
// paths, expressions or names of channels.
std::string without_seen_images(std::string weights);

class Grid {
 public:
  // Errc::refused unless it is the invitation of an owner. With `workers_only`, this machine
  // computes no parts, and so waits for the workers.
  Grid(const std::filesystem::path& invitation, bool workers_only);
  // Says what remains on the grid if finish() was not called.
  ~Grid();
  Grid(const Grid&) = delete;
  Grid& operator=(const Grid&) = delete;

  const std::string& address() const { return invited_.address; }
  bool owner_computes() const { return owner_computes_; }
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
  std::vector<rounds::Link> links();

  // Whether some of them run a job's calls, which they do in 32 bits.
  bool has_pip_workers();

  // Whether no worker could do one of its jobs, so that the caller should compute by itself.
  bool has_failed() const { return computes_here_; }

  // Takes the results of the job of that name that an earlier command has left, if there is one.
  // It waits for the end of that job, unless the owner computes.
  void rejoin(const std::string& name, const PartTaker& taker);

  // Gets the number of workers once there is one, on the second thread.
  using Order = std::function<GridOrder(std::int64_t workers)>;
  // Computes a little beside these delivered parts. False if nothing was left, which ends the job.
  using Meanwhile = std::function<bool(const std::vector<std::int64_t>& delivered)>;
  // Returns true if parts were dropped as wrong, so that another job should compute them. If no
  // worker can do the job, it says so, and this and all later calls leave the work to the caller.
  bool compute(const Order& order, const PartTaker& taker, const Meanwhile& meanwhile = {});
  // For an Order that takes long: throws Errc::interrupted once its job is no longer wanted.
  void throw_if_recalled() const;

  // Follows the job of that name, or else submits it in place of the training before. Returns its
  // last version. `phase` names its progress.
  std::string train(const GridData& data, const rounds::JobSpec& job, std::string weights,
                    const std::string& phase);
  // Removes the owner's job of that name, if the grid still has it.
  void remove_job_named(const std::string& name);

  // Removes the jobs that have computed, and with them the copies that no training has read.
  void finish();

 private:
  struct Arrival {
    std::int64_t job;
    DonePart done;
    std::string file;
  };

  void pause(std::chrono::milliseconds time) const;
  std::map<std::string, std::string> wrong_workers();
  std::int64_t await_workers(bool is_idle);
  std::optional<Json> job_named(const std::string& name);
  void remove(std::int64_t job);
  void remove_computed();
  void retire_running();
  void discard_unread_copy();
  void host(const GridData& data, std::uint64_t bytes_of_job);
  std::int64_t submit(const GridData& data, rounds::JobSpec job, const std::string& weights);
  rounds::JobStatus follow(std::int64_t job, const std::string& phase = {});
  void collect(std::int64_t job, std::set<std::int64_t>& collected);
  std::size_t attend(const std::function<void()>& errand, const PartTaker& taker,
                     const Meanwhile& meanwhile);
  // Returns why `work` has failed, or nothing.
  std::string unless_down(const std::function<void()>& work);
  void tidy();
  bool is_beyond_workers(const rounds::JobStatus& status);
  template <class Ask>
  auto persist(const Ask& ask);

  const std::filesystem::path file_;
  const http::Invitation invited_;
  const bool owner_computes_;
  AggregatorLink link_;
  std::chrono::seconds longest_outage_ = std::chrono::minutes(10);
  std::optional<std::int64_t> computed_;  // its workers wait for the next job until it is removed
  std::optional<std::int64_t> running_, trained_;
  std::map<std::string, std::vector<std::filesystem::path>>
      hosted_;                         // the originals, by id of a copy
  std::optional<std::string> unread_;  // a copy that it has begun to send, and that has no job yet
  std::optional<std::string> unanswered_;  // the name of a job that may have been submitted
  bool computes_here_ = false, suits_pip_workers_ = false;

  std::atomic<bool> is_recalled_ = false;   // the second thread should end
  std::atomic<bool> needs_answer_ = false;  // but not in the middle of this request
  bool shows_progress_ = true;
  std::mutex mutex_;  // guards the next two while there are two threads
  WorkerFindings findings_;
  std::deque<Arrival> arrivals_;
};

}  // namespace frag::trainer
