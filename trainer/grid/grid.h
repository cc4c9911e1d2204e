// SPDX-License-Identifier: Apache-2.0
//
// An owner's side of a grid, for commands that give work to it. Jobs have names that follow from
// their work, so a command that was stopped finds them again.
//
// Every call outlasts a restart of the aggregator. Errors as AggregatorLink; Errc::refused if a job
// was stopped. One thread at a time. While a job computes, a second thread makes all requests, so
// that the caller's thread is free to check results and to compute.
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
  double seconds_of_part = 0;  // estimated; idle workers repeat a part that takes far longer
  // The safetensors file for the workers, and its card's model and module. Empty: no weights.
  std::string weights = {};
  std::string model = "none";
  std::string module_sha256 = {};
  Json calls = {};  // the network as a list of calls, for pip workers; may be null
  // The published encoders that the weights began with, as in SeenSources. share_work() reads this.
  std::vector<std::string> published = {};
};

struct GridOrder {
  const GridData& data;
  const GridWork& work;
};

// Makes `weights` fit to send to workers: removes from their card the record of the training
// images, and all paths, expressions and channel names.
std::string without_seen_images(std::string weights);

class Grid {
 public:
  // Connects to the grid; Errc::refused unless `invitation` is an owner's. With `workers_only`,
  // this machine computes no parts, and so waits for the workers.
  Grid(const std::filesystem::path& invitation, bool workers_only);
  // If finish() was not called, logs which job stays on the grid and how to remove it.
  ~Grid();
  Grid(const Grid&) = delete;
  Grid& operator=(const Grid&) = delete;

  const std::string& address() const { return invited_.address; }
  bool owner_computes() const { return owner_computes_; }
  // Declares that the work is features and training, and returns the features' precision: `wanted`,
  // or 32 bits if that is automatic. Processors round 8 and 16 bits so differently that results can
  // hardly be checked. Pip workers take part only in 32 bits.
  Precision expect_features(Precision wanted);
  // Declares that the work is a prediction, and whether pip workers can run its model.
  void expect_prediction(bool suits_pip_workers) { suits_pip_workers_ = suits_pip_workers; }
  // The owner's storage quota on the aggregator, in bytes.
  std::uint64_t quota();
  // The number of workers that can take the declared work. If there is none, logs that and waits.
  std::int64_t workers();
  // The network speeds that workers have measured. Waits up to 15 s for those still measuring.
  std::vector<rounds::Link> links();

  // Whether pip workers are connected. They run a job's list of calls, always in 32 bits.
  bool has_pip_workers();

  // Whether the caller must compute alone, because no worker could do a job or the grid is down.
  bool has_failed() const { return computes_here_; }

  // Passes to `taker` the results of the job `name` that an earlier command has left, if any. Waits
  // for the end of that job, unless the owner computes too.
  void rejoin(const std::string& name, const PartTaker& taker);

  // Builds a job for that many workers. Called on the second thread, once a worker is connected.
  using Order = std::function<GridOrder(std::int64_t workers)>;
  // Computes a little locally, skipping `delivered` parts. False if nothing was left: the job ends.
  using Meanwhile = std::function<bool(const std::vector<std::int64_t>& delivered)>;
  // Runs the job of `order`, and passes its results to `taker`. True if parts were dropped as wrong
  // and need another job. If no worker can do the job, logs that; this and all later calls then
  // leave the work to the caller.
  bool compute(const Order& order, const PartTaker& taker, const Meanwhile& meanwhile = {});
  // A slow Order calls this, which throws Errc::interrupted once the job is no longer wanted.
  void throw_if_recalled() const;

  // Resumes the training job named job.name, or submits it in place of the previous training. Waits
  // for its end, and returns its last weights (safetensors). `phase` labels the progress.
  std::string train(const GridData& data, const rounds::JobSpec& job, std::string weights,
                    const std::string& phase);
  // Names the latest training in `file` until finish(). If the command is stopped, a later one thus
  // removes that job with its images, unless it continues with it.
  void record_training_in(std::filesystem::path file) { record_ = std::move(file); }

  // Removes from the grid the jobs of compute(), and the dataset copies that no training has read.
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
  void remove_recorded_unless(std::optional<std::int64_t> needed);
  void remove_computed();
  void retire_running();
  void discard_unread_copy();
  void host(const GridData& data, std::uint64_t bytes_of_job);
  std::int64_t submit(const GridData& data, rounds::JobSpec job, const std::string& weights);
  rounds::JobStatus follow(std::int64_t job, const std::string& phase = {});
  void collect(std::int64_t job, std::set<std::int64_t>& collected);
  std::size_t attend(const std::function<void()>& errand, const PartTaker& taker,
                     const Meanwhile& meanwhile);
  // Runs `work`, tolerating only 5 s of outage. Returns its error message, or "" on success.
  std::string unless_down(const std::function<void()>& work);
  void tidy();
  bool is_beyond_workers(const rounds::JobStatus& status);
  template <class Ask>
  auto persist(const Ask& ask);

  const std::filesystem::path file_;
  const http::Invitation invited_;
  const bool owner_computes_;
  AggregatorLink link_;
  std::filesystem::path record_;
  std::chrono::seconds longest_outage_ = std::chrono::minutes(10);
  std::optional<std::int64_t> computed_;  // an ended job; until it is removed, its workers wait
  std::optional<std::int64_t> running_, trained_;
  std::map<std::string, std::vector<std::filesystem::path>>
      hosted_;                             // the originals, by id of a copy
  std::optional<std::string> unread_;      // a copy whose upload has begun, and that has no job yet
  std::optional<std::string> unanswered_;  // the name of a job that may have been submitted
  bool computes_here_ = false, suits_pip_workers_ = false;

  std::atomic<bool> is_recalled_ = false;   // the second thread should end
  std::atomic<bool> needs_answer_ = false;  // the current request must finish despite a recall
  bool shows_progress_ = true;
  std::mutex mutex_;  // guards `findings_` and `arrivals_` while there are two threads
  WorkerFindings findings_;
  std::deque<Arrival> arrivals_;
};

}  // namespace frag::trainer
