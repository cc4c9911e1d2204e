// SPDX-License-Identifier: Apache-2.0
//
// The records that an aggregator keeps, and the interface of their storage.
//
// Every change of state is one Batch with the full new value of each record that it touches. It is
// stored in one transaction before it is applied in memory, so the two never disagree, and a
// restart needs only one load().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/rounds/messages.h"

namespace frag::rounds {

// Milliseconds since the Unix epoch.
using Millis = std::int64_t;

enum class JobState {
  awaiting_weights,
  open,
  paused,    // no tasks are handed out; results of held leases are still accepted
  finished,  // after the last round, or earlier because of its stop rule or a user
  queued,    // it has its weights, and waits for its turn
};

// The names in statuses and databases, in the order of the enum.
inline constexpr const char* kJobStates[] = {"awaiting_weights", "open", "paused", "finished",
                                             "queued"};
inline const char* name_of(JobState state) {
  return kJobStates[static_cast<std::size_t>(state)];
}

struct JobRecord {
  std::int64_t id = 0;  // from 1
  JobSpec spec;
  JobState state = JobState::awaiting_weights;
  std::int64_t weights = -1;    // the newest version, -1 before the first
  std::int64_t last_round = 0;  // the round that ends it: spec.rounds, or earlier if it was stopped
  std::int64_t accepted = 0;    // TaskRecord::order of its newest accepted result
  std::string reason;           // why it is paused, has ended or ends early
  bool stopped = false;         // it ends early, and not because of its own stop rule
  std::string owner = {};       // the name of its submitter; empty if that has none
  bool by_queue = false;        // it was submitted to the queue
  // Jobs start in the order of this number, then of their ids. 0 while it waits in the queue, and
  // in jobs up to 0.3.0.
  std::int64_t turn = 0;
  // Of its first weights, if it was submitted to the queue. They get their version when it starts.
  std::string first_digest = {};
  std::uint64_t first_bytes = 0;
  // Only this record and that of its newest version remain, so that no number is used again.
  bool removed = false;
  // Tells it from a job that has its number after a restore. Empty in jobs up to 0.4.0.
  std::string identity = {};
  // `owner` is the name of a token, not just a claim. Only such owners have a quota for all their
  // files, and can be revoked.
  bool invited = false;

  bool operator==(const JobRecord&) const = default;
};

// False for a job that waits in the queue, or was stopped there.
inline bool had_its_turn(const JobRecord& job) {
  return !job.by_queue || job.turn > 0;
}

// Whether the job was stopped while a round was closing, so that it ends with that round.
inline bool ends_early(const JobRecord& job) {
  return job.last_round < job.spec.rounds;
}

enum class RoundState {
  open,     // parts are handed out and results accepted
  closing,  // the quorum is met: the results are final, but the next weights are not yet durable
  closed,   // the next weights exist
  stopped,  // the job ended before the round closed
};

inline constexpr const char* kRoundStates[] = {"open", "closing", "closed", "stopped"};
inline const char* name_of(RoundState state) {
  return kRoundStates[static_cast<std::size_t>(state)];
}

struct RoundRecord : RoundCounts {
  std::int64_t job = 0;
  std::int64_t round = 0;  // from 1
  RoundState state = RoundState::open;
  std::int64_t base = 0;  // the version from which its workers start
  Millis opened = 0;
  Millis deadline = 0;
  Millis closed = 0;          // when the quorum was met; 0 before
  std::int64_t weights = -1;  // the version that it made; -1 before
  // Means over the results, as in RoundStatus.
  double staleness = 0;
  double loss = 0;
  double accuracy = 0;

  bool operator==(const RoundRecord&) const = default;
};

// Whether the round can no longer change.
inline bool over(const RoundRecord& round) {
  return round.state == RoundState::closed || round.state == RoundState::stopped;
}

enum class TaskState {
  leased,    // a worker holds it
  overdue,   // still held, but late (stragglers.h); its part may also be given to another worker
  dead,      // its worker was silent or joined again; its part may be given to another worker
  accepted,  // its result counts
  refused,   // its result was invalid
  late,      // its result came after its round closed, its part was taken or the job ended
};

struct TaskRecord {
  std::string id;  // "JOB-ROUND-PART-ISSUE"
  std::int64_t job = 0;
  // The round that it belongs to: the one in which it was issued. With an asynchronous rule, the
  // round in which its result counts, or the open one while there is no result.
  std::int64_t round = 0;
  std::int64_t part = 0;
  std::int64_t worker = 0;
  TaskState state = TaskState::leased;
  Millis issued = 0;
  Millis ended = 0;       // when its result arrived; 0 before
  std::int64_t base = 0;  // the version from which it starts
  // The round in its SampleSpec: the one in which it was issued. With an asynchronous rule, the
  // number of tasks for this part so far, including this one.
  std::int64_t draw = 0;
  std::uint64_t count = 0;  // fragments that the worker is asked for; 0: as the job says
  // The members below are set only once the result is accepted.
  std::string digest;  // XXH3-128 of the result
  std::uint64_t bytes = 0;
  std::int64_t order = 0;         // position among the job's accepted results, from 1
  double norm = 0;                // L2 norm of its change
  ResultReport report;            // from the worker
  std::vector<float> sizes = {};  // as in TensorChanges, if its job has a norm_factor

  bool operator==(const TaskRecord&) const = default;
};

// Whether its worker may still be working on it.
inline bool held(const TaskRecord& task) {
  return task.state == TaskState::leased || task.state == TaskState::overdue;
}

struct WorkerRecord {
  std::int64_t id = 0;  // from 1
  std::string name;     // unique
  std::string token_sha256;
  std::int64_t job = 0;   // the job that it belongs to; 0 before it first asks for a task
  std::string joined_by;  // chosen by the caller of join(), to identify the worker's owner

  bool operator==(const WorkerRecord&) const = default;
};

// A worker's record within one job.
struct MemberRecord {
  std::int64_t job = 0;
  std::int64_t worker = 0;
  std::int64_t taken = 0;
  std::int64_t late = 0;
  std::int64_t part = -1;  // the last part that it had; it gets that part again if it is free
  double speed = 0;        // fragments per second of its newest result; 0 before
  std::string accepted;    // its newest task whose result was accepted

  bool operator==(const MemberRecord&) const = default;
};

struct WeightsRecord {
  std::int64_t version = 0;  // from 0, over all jobs
  std::int64_t job = 0;
  std::int64_t round = 0;  // the round that made it; 0 for the submitter's weights
  std::string digest;      // XXH3-128 of its file
  std::uint64_t bytes = 0;
  bool pruned = false;  // its file was deleted to save disk space

  bool operator==(const WeightsRecord&) const = default;
};

struct MeasurementRecord {
  std::int64_t job = 0;
  Measurement measurement;
  Millis when = 0;

  bool operator==(const MeasurementRecord&) const = default;
};

struct EventRecord {
  std::int64_t number = 0;  // from 1
  std::int64_t job = 0;     // 0 if the event does not belong to a job
  std::int64_t round = 0;
  Millis when = 0;
  std::string kind;
  std::string text;

  bool operator==(const EventRecord&) const = default;
};

// Records to store. Each replaces the stored record with the same key. A removed job takes its
// rounds, tasks, members, measurements and earlier versions with it.
struct Batch {
  std::vector<JobRecord> jobs;                  // by id
  std::vector<RoundRecord> rounds;              // by job, round
  std::vector<TaskRecord> tasks;                // by id
  std::vector<WorkerRecord> workers;            // by id
  std::vector<MemberRecord> members;            // by job, worker
  std::vector<WeightsRecord> weights;           // by version
  std::vector<MeasurementRecord> measurements;  // by version
  std::vector<EventRecord> events;              // by number
  std::vector<std::int64_t> forgotten;          // ids of workers whose records are removed

  bool empty() const;
  bool operator==(const Batch&) const = default;
};

// Called only under the coordinator's lock, so implementations need no locking.
class Store {
 public:
  virtual ~Store() = default;

  // Writes the whole batch or nothing; durable on return. Errc::io if it failed, and then nothing
  // was written.
  virtual void write(const Batch& batch) = 0;

  // Returns all records, each kind in ascending order of its key (tasks by the text of their id),
  // with two exceptions. Tasks are loaded only for the unfinished job, and only if their round is
  // not over or has not opened yet; others can be looked up one at a time. Only the newest 200
  // events are loaded.
  virtual Batch load() = 0;

  virtual std::optional<TaskRecord> find_task(const std::string& id) = 0;

  // The accepted results of a round, even a closed one, in the order of acceptance.
  virtual std::vector<TaskRecord> accepted(std::int64_t job, std::int64_t round) = 0;

  // For an asynchronous job: the newest task of the part, which has the largest `draw`; nullopt
  // before the first.
  virtual std::optional<TaskRecord> newest_task(std::int64_t job, std::int64_t part) = 0;
};

}  // namespace frag::rounds
