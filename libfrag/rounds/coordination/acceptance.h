// SPDX-License-Identifier: Apache-2.0
//
// Decides which results count.
//
// Invariants: a task has at most one result that counts; sending the same bytes again succeeds but
// is not counted again. A result counts if it comes from the task's own worker, no other result
// counts for the part, and the round is open (with an asynchronous rule: the job's last step is not
// full). Every other result adds to exactly one of the round's counts: foreign, repeated, late or
// refused. A result counts for good once its round is closing.
//
// Pure functions of the state; any thread while the state does not change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/coordination/parts.h"
#include "libfrag/rounds/coordination/places.h"
#include "libfrag/rounds/coordination/screening.h"
#include "libfrag/rounds/result_check.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

// A result that passed the check and is durable under its digest.
struct CheckedResult {
  std::string digest;  // XXH3-128 of its file
  std::uint64_t bytes = 0;
  double norm = 0;  // L2 norm of its change
  ResultReport report;
  std::vector<float> sizes = {};  // as in TensorChanges; empty if they were not measured
};

enum class Standing {
  open,      // a result of the task can count
  counted,   // a result already counts
  foreign,   // the task belongs to another worker
  repeated,  // the task already had a result, which was refused or late
  late,      // its round has closed, or its part has another result
};

struct Judgement {
  Standing standing = Standing::open;
  std::string why;  // for foreign, repeated and late

  bool can_count() const { return standing == Standing::open || standing == Standing::counted; }
};

class Acceptance {
 public:
  // `state` must outlive this object.
  explicit Acceptance(const State& state) : state_(state), places_(state), parts_(state) {}

  // What happens to a result for the task from this worker.
  Judgement judge(const TaskRecord& task, std::int64_t worker) const;
  // Why no result for the task can count any more, from any worker; nullopt while one can.
  std::optional<std::string> unwanted(const TaskRecord& task) const;
  // The limits against which a result for the task is checked.
  Admission admission_of(const TaskRecord& task) const;

  // Counts a result that was judged foreign, repeated or late.
  void count_refusal(Change& change, const TaskRecord& task, std::int64_t worker,
                     const Judgement& judgement) const;
  // Counts another result for a task that already has one.
  void count_repeated(Change& change, const TaskRecord& task) const;
  // Accepts a result for the open task and ends the other leases of its part.
  void accept(Change& change, TaskRecord task, const CheckedResult& result) const;
  // Refuses an invalid result for the open task, so that its part is free again.
  void reject(Change& change, TaskRecord task, const std::string& why) const;
  // Refuses results that were accepted in the open round, so that their parts are free again.
  void revoke(Change& change, const std::vector<Blame>& blamed) const;
  // Whether the open round will get no result that counts: it has none but at least kMostRefused
  // refused ones, and all tasks are held by workers that sent those.
  bool all_refused() const;
  static constexpr std::size_t kMostRefused = 3;

 private:
  std::string why_late(const TaskRecord& task) const;

  const State& state_;
  const Places places_;
  const Parts parts_;
};

}  // namespace frag::rounds
