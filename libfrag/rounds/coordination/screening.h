// SPDX-License-Identifier: Apache-2.0
//
// Finds results that change a tensor far more than the other results do, by JobSpec::norm_factor.
//
// Invariants: only the longer change is ever blamed. The yardstick is the upper median of the other
// workers, each with one voice, so one faulty worker among three cannot get an honest one refused.
// Their results are those of the same round if there are two, and else the job's newest. A result
// that arrived before the others of its round is judged again with each of them, until there are
// kPeers. A change is never blamed if it is tiny next to the weights, or if it follows gradients
// and is as short as the job's first.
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

  // `arrived` has its sizes, its report and the round in which it would count. Returns either
  // `arrived` alone, or those results of the open round that stand out next to it. Errc::io if the
  // store fails.
  std::vector<Blame> judge(const TaskRecord& arrived, const std::vector<TensorScale>& scales);

  // Call when a result has been accepted, and when an accepted one no longer counts.
  void add(const TaskRecord& accepted);
  void forget() { job_ = 0; }

 private:
  using Results = std::vector<const TaskRecord*>;

  void recall(const TaskRecord& arrived);
  // Why the result stands out among `all`, which are newest first; empty if it does not.
  std::string fault(const TaskRecord& result, const Results& all,
                    const std::vector<TensorScale>& scales) const;

  const State& state_;
  Store& store_;
  std::int64_t job_ = 0;            // that the next two belong to; 0: none
  std::vector<TaskRecord> newest_;  // at most kPeers, newest first
  std::vector<TaskRecord> first_;   // the job's first results, from rounds that are closed
};

}  // namespace frag::rounds
