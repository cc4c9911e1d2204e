// SPDX-License-Identifier: Apache-2.0
//
// Decides which results of a job's parts its owner takes. It makes no requests. One thread at a
// time.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "trainer/distributed/client/aggregator_link.h"
#include "trainer/distributed/worker/computed_part.h"

namespace frag::trainer {

// What an owner does with results. Errc::bad_input from either function is noted, like a part that
// a worker could not compute; the caller must compute what is missing in the end.
struct PartTaker {
  std::function<void(const ComputedPart&)> take;
  // Why the result is wrong; empty if it is not. With a check, parts are taken only at the end,
  // and none from a worker of which one was wrong.
  std::function<std::string(const ComputedPart&)> check = {};
  std::string precision = {};  // for workers; with a check, parts in another are wrong. Empty: any
};

// What one command has found out about workers, over all its jobs.
struct WorkerFindings {
  std::map<std::string, std::string> wrong;  // the reasons, by name
  std::set<std::string> of_other_precision;
};

class Deliveries {
 public:
  // The references must outlive it.
  Deliveries(std::int64_t job, const PartTaker& taker, WorkerFindings& findings)
      : job_(job), taker_(taker), findings_(findings) {}

  // `file` is not read if its worker is known to be wrong.
  void add(const DonePart& done, std::string file);
  // The numbers of the parts that finish() would take now.
  std::vector<std::int64_t> held() const;
  // Takes the parts that have waited for the end. Returns the number of those that are wrong or
  // come from a worker with wrong ones.
  std::size_t finish();

 private:
  struct Held {
    DonePart done;
    ComputedPart part;
  };

  // Notes Errc::bad_input from `work`.
  void attempt(const DonePart& done, const std::function<void()>& work) const;
  void note_precision(const DonePart& done, const std::string& stated);
  void judge(const DonePart& done, ComputedPart part);

  const std::int64_t job_;
  const PartTaker& taker_;
  WorkerFindings& findings_;
  std::vector<Held> held_;
  std::size_t dropped_ = 0;
};

}  // namespace frag::trainer
