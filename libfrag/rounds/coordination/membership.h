// SPDX-License-Identifier: Apache-2.0
//
// Keeps track of workers: their names and tokens, whether they are here, and whether they rest.
//
// Invariants: each name belongs to one worker, and only its newest token is valid. A worker is here
// until one lease length of its job has passed since it was last heard from (30 seconds if it has
// no job), plus any wait that it announced. A worker whose result was refused rests: it gets no
// part until its rest is over, it joins again, or all rests are ended.
//
// At most kMostWorkers workers have a record. The records of workers that have gone are removed
// from kUsualWorkers on, the longest silent first, unless their results count in the unfinished
// job.
//
// Names and token digests are stored in records; the times are not stored. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

struct Joined {
  std::int64_t worker = 0;
  std::string token;  // the only copy; just its SHA-256 is stored
};

using WorkerIds = std::set<std::int64_t>;
using IsHere = std::function<bool(std::int64_t worker)>;

// The most that is kept of what a worker gives as a reason.
inline constexpr std::size_t kBytesOfReason = 400;

// Errc::bad_input if the name is empty, too long or not printable.
void check_worker_name(const std::string& name);

class Membership {
 public:
  static constexpr std::size_t kUsualWorkers = 1'000, kMostWorkers = 10'000;

  // `state` must outlive this object.
  explicit Membership(const State& state) : state_(state) {}

  // Treats every known worker as heard from now, because none could reach the aggregator before.
  void restart(Millis now);

  // Adds a worker, or gives the worker of this name a new token and no job. Errors as
  // check_worker_name(); Errc::refused if there are too many workers.
  Joined join(Change& change, const std::string& name, const std::string& joined_by) const;
  // Adds the records that make the worker a member of the job.
  void enter(Change& change, std::int64_t worker, std::int64_t job) const;

  // Whether the worker may enter a job: it has had none, or its job is `continued` and has done its
  // work less than kSequelWait ago. Removing the last job of that owner ends the wait.
  bool is_free(std::int64_t worker, Millis now) const;
  static constexpr Millis kSequelWait = 3'600'000;

  // nullptr for an unknown name. Valid until the state changes.
  const WorkerRecord* named(const std::string& name) const;
  // The worker with this token; nullopt if the token is unknown or was replaced.
  std::optional<std::int64_t> worker_of(const std::string& token) const;

  // Notes that the worker was heard from and stays in its call for `wait`.
  void hear(std::int64_t worker, Millis wait, Millis now);
  bool is_here(std::int64_t worker, Millis now) const;
  // Whether it was in a call at that time or later, as far as its announced wait tells.
  bool has_called_since(std::int64_t worker, Millis when) const;
  // The workers of the job that are no longer here, and whose loss has not been noted.
  std::vector<std::int64_t> newly_gone(std::int64_t job, Millis now) const;
  // That holds until it is heard from again.
  void note_gone(std::int64_t worker) { heard_.at(worker).is_noted_as_gone = true; }
  // is_here() at that time; valid as long as this object.
  IsHere here(Millis now) const;
  // Those with which it last asked for a task; nullptr if it has not since the start.
  const Abilities* abilities_of(std::int64_t worker) const;
  void set_abilities(std::int64_t worker, const Abilities& can) { abilities_[worker] = can; }
  // As Coordinator::able_workers().
  std::int64_t able(const Abilities& needed, Millis now) const;
  // As Coordinator::trainers().
  std::int64_t trainers(Millis now) const;
  // Call when the worker's record has been removed.
  void forget(std::int64_t worker);
  // When the worker was last heard from; nullopt if not since the start.
  std::optional<Millis> last_heard(std::int64_t worker) const;
  // False if only restart() has counted it as heard from.
  bool has_called(std::int64_t worker) const;

  void rest(std::int64_t worker, Millis until) { resting_[worker] = until; }
  bool is_resting(std::int64_t worker) const { return resting_.contains(worker); }
  void end_rest(std::int64_t worker) { resting_.erase(worker); }
  void end_all_rests() { resting_.clear(); }
  // Ends the rests whose time has come; true if there were any.
  bool end_rests(Millis now);
  std::optional<Millis> next_end_of_rest() const;

 private:
  struct Heard {
    Millis when = 0;
    Millis end_of_wait = 0;
    Millis until = 0;         // a silent worker counts as here until then
    bool is_assumed = false;  // by restart()
    bool is_noted_as_gone = false;
  };

  void make_room(Change& change) const;

  const State& state_;
  std::map<std::int64_t, Heard> heard_;
  std::map<std::int64_t, Abilities> abilities_;
  std::map<std::int64_t, Millis> resting_;  // until when
  // After a search that found none gone, so that a crowd that joins does not search each time.
  mutable Millis next_search_ = 0;
};

}  // namespace frag::rounds
