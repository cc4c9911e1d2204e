// SPDX-License-Identifier: Apache-2.0
//
// Finds results that change a tensor far more than the other results do, by JobSpec::norm_factor.
//
// Invariants: only a larger change is ever blamed. The reference is the upper median of the other
// workers, with one result each, so one faulty worker among three cannot get an honest one refused.
// These results are from the same round if it has two, and else the job's newest. An early result
// is judged again as each further one of its round arrives, up to kPeers. A change is never blamed
// if it is tiny compared with the weights, or if it follows gradients and is no larger than the
// job's first changes.
//
// Reads the store after a restart and after forget(). One thread at a time.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/rounds/state.h"
#include "libfrag/rounds/tensor_changes.h"

namespace frag::rounds {

struct Blame {
  TaskRecord task;
  std::string why;
};

class Screening {
 public:
  static constexpr std::size_t kPeers = 9;

  // The arguments must outlive this object.
  Screening(const State& state, Store& store) : state_(state), store_(store) {}

  // Returns the results to refuse: `arrived` alone if its change is too large, or else the accepted
  // results of the open round that its arrival shows to be too large. `arrived` must have its
  // sizes, its report and the round in which it would count. Errc::io if the store fails.
  std::vector<Blame> judge(const TaskRecord& arrived, const std::vector<TensorScale>& scales);

  // Call add() for each accepted result, and forget() when an accepted result no longer counts.
  void add(const TaskRecord& accepted);
  void forget() { job_ = 0; }

 private:
  using Results = std::vector<const TaskRecord*>;

  void recall(const TaskRecord& arrived);
  // Returns why `result` changes a tensor too much compared with `all` (newest first), or "".
  std::string fault(const TaskRecord& result, const Results& all,
                    const std::vector<TensorScale>& scales) const;

  const State& state_;
  Store& store_;
  std::int64_t job_ = 0;            // the job of newest_ and first_; 0: none
  std::vector<TaskRecord> newest_;  // at most kPeers, newest first
  std::vector<TaskRecord> first_;   // the job's first results, from rounds that are closed
};

}  // namespace frag::rounds
