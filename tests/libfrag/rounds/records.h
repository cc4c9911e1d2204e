// SPDX-License-Identifier: Apache-2.0
//
// Jobs, and states with one running job, for tests of the classes that decide over records.
#pragma once

#include <string>
#include <vector>

#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/rules/catalog.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds::testing {

inline constexpr Millis kNow = 1'000'000;

inline JobSpec job_of(std::int64_t nodes, double quorum, std::int64_t rounds = 2) {
  JobSpec job;
  job.name = "test";
  job.model = "small";
  job.dataset = std::string(64, 'd');
  job.nodes = nodes;
  job.quorum = quorum;
  job.rounds = rounds;
  job.deadline_s = 100;
  job.lease_s = 10;
  job.rule = complete({});
  return job;
}

// A job with one node, whose versions are measured by evaluators.
inline JobSpec measured_job(std::int64_t rounds) {
  JobSpec job = job_of(1, 1, rounds);
  job.evaluation = Evaluation{};
  return job;
}

// A job with an asynchronous rule that takes `buffer` results per step.
inline JobSpec buffered_job(std::int64_t nodes, std::int64_t rounds, double buffer) {
  JobSpec job = job_of(nodes, 1, rounds);
  job.rule = complete({"fedbuff", {{"buffer", buffer}}});
  return job;
}

// Job 1 with its first weights and round 1 open since kNow. Its workers 1, 2 and 3 are named "a",
// "b" and "c".
struct Records {
  explicit Records(const JobSpec& spec) {
    Batch batch;
    batch.jobs.push_back({1, spec, JobState::open, 0, spec.rounds, 0, ""});
    RoundRecord round;
    round.job = 1;
    round.round = 1;
    round.opened = kNow;
    round.deadline = kNow + 100'000;
    batch.rounds.push_back(round);
    batch.weights.push_back({0, 1, 0, "first", 100, false});
    for (const std::int64_t worker : {1, 2, 3}) {
      const std::string name(1, static_cast<char>('a' + worker - 1));
      batch.workers.push_back({worker, name, "digest of " + name, 1, ""});
    }
    state.apply(batch);
  }

  JobRecord& job() { return state.jobs.at(1); }
  RoundRecord& round(std::int64_t number = 1) { return state.rounds.at({1, number}); }

  // Adds task "1-ROUND-PART-1" to the current round.
  const TaskRecord& task(std::int64_t part, std::int64_t worker,
                         TaskState how = TaskState::leased) {
    TaskRecord task;
    task.job = 1;
    task.round = task.draw = state.rounds.rbegin()->second.round;
    task.part = part;
    task.worker = worker;
    task.state = how;
    task.issued = kNow;
    task.id = "1-" + std::to_string(task.round) + "-" + std::to_string(part) + "-1";
    return state.tasks.put(task);
  }

  // Gives one member of a task another value.
  template <class Value>
  const TaskRecord& set(TaskRecord task, Value TaskRecord::*member, std::int64_t value) {
    task.*member = value;
    return state.tasks.put(task);
  }

  // Adds a closed round and the version that it made, both with this number.
  void closed(std::int64_t number) {
    RoundRecord round = state.rounds.at({1, 1});
    round.round = round.weights = number;
    round.state = RoundState::closed;
    state.rounds[{1, number}] = round;
    state.weights[number] = {number, 1, number, "version " + std::to_string(number), 100, false};
    job().weights = number;
  }

  void measured(std::int64_t version, double accuracy) {
    state.measurements[version] = {1, {version, version, 60, accuracy, 1}, kNow};
  }

  Change change(Millis now = kNow) const { return {state, now}; }

  State state;
};

}  // namespace frag::rounds::testing
