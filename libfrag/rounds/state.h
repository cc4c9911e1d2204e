// SPDX-License-Identifier: Apache-2.0
//
// The records in memory, by key. Batches are applied in the same way after a write and after a
// load, so a restart restores the same state.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/rounds/store.h"
#include "libfrag/rounds/task_table.h"

namespace frag::rounds {

// The number of events kept in memory and shown in a status.
inline constexpr std::size_t kEventsKept = 200;

struct State {
  using Pair = std::pair<std::int64_t, std::int64_t>;

  std::map<std::int64_t, JobRecord> jobs;
  std::map<Pair, RoundRecord> rounds;  // (job, round)
  TaskTable tasks;
  std::map<std::int64_t, WorkerRecord> workers;
  std::map<Pair, MemberRecord> members;  // (job, worker)
  std::map<std::int64_t, WeightsRecord> weights;
  std::map<std::int64_t, MeasurementRecord> measurements;  // by version
  std::map<std::int64_t, EventRecord> events;              // the newest kEventsKept

  // Ids of workers; apply() keeps them in line with `workers`.
  std::map<std::string, std::int64_t> worker_by_name, worker_by_token;  // the token's SHA-256

  std::int64_t current = 0;  // the job whose turn came last; 0 before the first

  void apply(const Batch& batch);
  // Lookups. Pointers and references are valid until the record is dropped.
  const JobRecord& job(std::int64_t id) const;  // Errc::not_found for an unknown or removed job
  // The current job; nullptr if it is finished. Jobs that wait in the queue do not count.
  const JobRecord* unfinished_job() const;
  // The newest round of the unfinished job; nullptr if there is no such job or it still awaits its
  // weights.
  const RoundRecord* current_round() const;
  // The same round if it is open or closing, respectively; else nullptr.
  const RoundRecord* open_round() const;
  const RoundRecord* closing_round() const;
  // The round whose counts include calls about the task: its own, or the job's newest if its own
  // has not opened yet.
  const RoundRecord& round_of(const TaskRecord& task) const;
  bool asynchronous(const TaskRecord& task) const;
  // The worker's record in the job; a new one if it has done nothing there yet.
  MemberRecord member(std::int64_t job, std::int64_t worker) const;
  std::vector<const MemberRecord*> members_of(std::int64_t job) const;
  // The version number that the next weights get.
  std::int64_t next_version() const;

  // Removes the tasks of finished jobs and of rounds that are over.
  void drop_closed_tasks();
  // All records in the order of Store::load().
  Batch records() const;
};

}  // namespace frag::rounds
