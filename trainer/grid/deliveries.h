// SPDX-License-Identifier: Apache-2.0
//
// Decides which results of a job's parts the owner accepts. Makes no requests. One thread at a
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

// The owner's callbacks for results. Errc::bad_input from either is only logged, like a part that a
// worker could not compute; the caller must compute what is missing in the end.
struct PartTaker {
  std::function<void(const ComputedPart&)> take;
  // Returns why a result is wrong, or "" if it is right. If this is set, parts are taken only at
  // the job's end, and none from a worker that has sent a wrong one.
  std::function<std::string(const ComputedPart&)> check = {};
  std::string precision = {};  // expected of workers; with `check`, another is wrong. Empty: any
};

// What one command has found out about workers, over all its jobs.
struct WorkerFindings {
  std::map<std::string, std::string> wrong;  // by worker name, why its result was wrong
  std::set<std::string> of_other_precision;
};

class Deliveries {
 public:
  // `taker` and `findings` must outlive this object.
  Deliveries(std::int64_t job, const PartTaker& taker, WorkerFindings& findings)
      : job_(job), taker_(taker), findings_(findings) {}

  // Checks a part's result `file`, and takes or holds it. Drops it unread if its worker was wrong.
  void add(const DonePart& done, std::string file);
  // The numbers of the parts that finish() would take now.
  std::vector<std::int64_t> held() const;
  // Passes the held parts to the taker. Returns how many parts of the job were dropped, because
  // they were wrong or came from a worker that has sent a wrong one.
  std::size_t finish();

 private:
  struct Held {
    DonePart done;
    ComputedPart part;
  };

  // Runs `work`, and logs Errc::bad_input as a failure of the part instead of throwing it.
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
