// SPDX-License-Identifier: Apache-2.0
//
// Remembers why workers cannot do the tasks of a job, and finds out when none of them can.
//
// Invariants: a failure counts until a result of that worker is accepted, or a later task of it has
// lasted clearly longer than the one that failed. A bar lasts as long as its job. A job is never
// called impossible while a worker that suits it is here without a failure or tries for the second
// time, while one that has delivered results for it only rests, or while more rest than fail.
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
  of_machine,  // it would fail in any job, as with a full disk
  retrying,    // it holds its task, and cannot move its files so far
  barred,      // the job's owner has found its results wrong
};

struct Failure {
  FailureKind kind = FailureKind::of_job;
  std::string why;
  Millis when = 0;
  Millis took = 0;  // from the beginning of its task
  bool is_repeated = false;
};

// What keeps all workers from a job.
struct Obstacle {
  std::string why;         // of one of them, with its name
  bool is_of_job = false;  // another job might run
};

class Failures {
 public:
  // A worker that fails is away for up to a minute before it tries again.
  static constexpr Millis kRetryWithin = 120'000;

  static constexpr int kLossesOfFailure = 3;

  // The arguments must outlive this object.
  Failures(const State& state, const Leases& leases, const Membership& membership,
           const Roster& roster)
      : state_(state), leases_(leases), membership_(membership), roster_(roster) {}

  // Whether note() would tell users something new.
  bool is_news(std::int64_t job, const std::string& worker, const Failure& failure) const;
  void note(std::int64_t job, const std::string& worker, Failure failure);
  // Counts a task whose worker has fallen silent or joined again. Returns whether that has happened
  // so often since its last result that the job may be what ends its process.
  bool count_loss(const TaskRecord& task, const std::string& worker);

  // With `only`, other kinds stay. A bar always does.
  void clear(std::int64_t job, const std::string& worker, std::optional<FailureKind> only = {});
  void forget(std::int64_t job);

  bool is_barred(std::int64_t job, const std::string& worker) const;
  // nullptr if none counts. Valid until this object changes.
  const Failure* of(const JobRecord& job, const WorkerRecord& worker, Millis now) const;
  // nullopt if a worker may be able to do the job, and if there is none.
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
    std::string last;  // its lease may come back, and be lost again
  };
  std::map<std::pair<std::int64_t, std::string>, Losses> losses_;
};

}  // namespace frag::rounds
