// SPDX-License-Identifier: Apache-2.0
//
// The life of a job: awaiting_weights -> open <-> paused, either -> finished. A job that
// is submitted to the queue is `queued` from its weights until its turn.
//
// Invariants: at most one job is unfinished, besides those in the queue. Its first weights open
// round 1 and never change. Repeating a call changes nothing. A job that is stopped while a round
// is closing ends with that round; if it was about to end with it anyway, the round is given up.
//
// Pure functions of the state; any thread while the state does not change. Errc::not_found for an
// unknown job; Errc::refused with the reason if the job's state forbids the call.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

// Marks the job as finished and adds an event. The caller adds the job to the change.
void finish(Change& change, JobRecord& job, const std::string& why);

// Why a job ends before its last round.
enum class StopCause {
  rule,   // its own stop rule, or its owner has all parts: the job did what it should
  other,  // a user, or results that are all refused
};

// The sender of a job, and how it is submitted.
struct Submitter {
  std::string name = {};  // empty if there is none
  bool queues = false;    // the job waits for its turn; otherwise it is refused while another runs
  bool invited = false;   // as in JobRecord
  std::string identity = {};  // the same
};

class Jobs {
 public:
  // `state` must outlive this object.
  explicit Jobs(const State& state) : state_(state) {}

  // Adds a job that awaits its weights and returns its id.
  std::int64_t submit(Change& change, const JobSpec& spec, const Submitter& by = {}) const;
  // True if the job awaits its weights, false if it already has weights with this digest. Refused
  // if it has different ones.
  bool awaits(std::int64_t job, const std::string& digest) const;
  // Adds the first weights and opens round 1; returns the version. Repeating the call with the same
  // weights returns the same version. A job for the queue enters it instead, and has version -1.
  std::int64_t open(Change& change, std::int64_t job, const std::string& digest,
                    std::uint64_t bytes) const;
  // The queued job that is due; nullopt if there is none, or if another is unfinished.
  std::optional<std::int64_t> due() const;
  // Opens round 1 of the job that is due.
  void start(Change& change, std::int64_t job) const;
  // Refused unless the job is finished.
  void remove(Change& change, std::int64_t job) const;
  void pause(Change& change, std::int64_t job, const std::string& why) const;
  // Resumes the job. Its round gets its full length again.
  void resume(Change& change, std::int64_t job) const;
  void stop(Change& change, std::int64_t job, const std::string& why,
            StopCause cause = StopCause::other) const;
  // Whether the job ends with the round that is closing.
  bool closes_last(std::int64_t job) const;

 private:
  void refuse_second_job() const;
  void refuse_long_queue() const;
  std::int64_t next_turn() const;
  std::int64_t begin(Change& change, JobRecord job, const std::string& digest,
                     std::uint64_t bytes) const;

  const State& state_;
};

}  // namespace frag::rounds
