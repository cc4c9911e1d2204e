// SPDX-License-Identifier: Apache-2.0
//
// Remembers why workers cannot do the tasks of a job, and finds out when none of them can.
//
// Invariants: a failure counts until a result of that worker is accepted, or a later task of it has
// run clearly longer than the failed one. A bar lasts as long as its job. A job is never declared
// impossible while a suitable worker is present without a failure or is on its first retry, while a
// worker that has delivered results for it only rests, or while more workers rest than fail.
//
// Nothing is stored: after a restart, workers fail and report again. One thread at a time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "libfrag/rounds/coordination/leases.h"
#include "libfrag/rounds/coordination/membership.h"
#include "libfrag/rounds/coordination/roster.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

enum class FailureKind {
  of_job,      // the worker has given up its task, but may be able to do other jobs
  of_machine,  // the worker would fail in any job, as with a full disk
  retrying,    // the worker keeps its task, but its transfers have failed so far
  barred,      // the job's owner has banned the worker for wrong results
};

struct Failure {
  FailureKind kind = FailureKind::of_job;
  std::string why;
  Millis when = 0;
  Millis took = 0;  // from the start of the task to the failure
  bool is_repeated = false;
};

// The reason why no worker can do a job.
struct Obstacle {
  std::string why;         // "NAME: REASON" of one of the workers
  bool is_of_job = false;  // the cause is specific to this job, so another job might run
};

class Failures {
 public:
  // How long an absent worker's failure still counts. It pauses up to a minute before it retries.
  static constexpr Millis kRetryWithin = 120'000;

  static constexpr int kLossesOfFailure = 3;

  // The arguments must outlive this object.
  Failures(const State& state, const Leases& leases, const Membership& membership,
           const Roster& roster)
      : state_(state), leases_(leases), membership_(membership), roster_(roster) {}

  // Whether `failure` is worth logging: the first, a new reason or a bar. False after a bar.
  bool is_news(std::int64_t job, const std::string& worker, const Failure& failure) const;
  void note(std::int64_t job, const std::string& worker, Failure failure);
  // Counts a task that was lost because its worker fell silent or rejoined. Returns true from the
  // kLossesOfFailure-th loss since the worker's last result: the job may be crashing the worker.
  bool count_loss(const TaskRecord& task, const std::string& worker);

  // Forgets the worker's failure in `job`, unless it is a bar, or `only` names another kind.
  void clear(std::int64_t job, const std::string& worker, std::optional<FailureKind> only = {});
  void forget(std::int64_t job);

  bool is_barred(std::int64_t job, const std::string& worker) const;
  // Returns the worker's current failure in `job`, or nullptr. Valid until this object changes.
  const Failure* of(const JobRecord& job, const WorkerRecord& worker, Millis now) const;
  // Returns why no worker can do `job`; nullopt if one may be able to, or if there are no workers.
  std::optional<Obstacle> obstacle(const JobRecord& job, Millis now) const;

 private:
  const Failure* noted(std::int64_t job, const std::string& worker) const;
  std::int64_t untried_and_resting(std::int64_t job, Millis now) const;

  const State& state_;
  const Leases& leases_;
  const Membership& membership_;
  const Roster& roster_;
  std::map<std::pair<std::int64_t, std::string>, Failure> failures_;  // by job and worker's name
  struct Losses {
    int tasks = 0;
    std::string last;  // id of the last lost task, so that it counts once if it is lost again
  };
  std::map<std::pair<std::int64_t, std::string>, Losses> losses_;
};

}  // namespace frag::rounds
