// SPDX-License-Identifier: Apache-2.0
//
// Reports on a job for people and programs: its rounds, workers, measurements and events.
//
// Invariant: a report changes nothing, and rounds that are over are reported as their records say.
//
// One thread at a time, like the classes that it reads.
#pragma once

#include <cstdint>

#include "libfrag/rounds/coordination/leases.h"
#include "libfrag/rounds/coordination/measurements.h"
#include "libfrag/rounds/coordination/membership.h"
#include "libfrag/rounds/coordination/rounds.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

class JobReport {
 public:
  // The arguments must outlive this object.
  JobReport(const State& state, const Leases& leases, const Membership& membership,
            const Measurements& measurements)
      : state_(state), leases_(leases), membership_(membership), measurements_(measurements) {}

  // Lists the newest `most_rounds` rounds and sums up the earlier ones. `traffic` belongs to the
  // round that is not over. Errc::not_found for an unknown job.
  JobStatus status(std::int64_t job, std::int64_t most_rounds, const Traffic& traffic,
                   Millis now) const;
  // JobStatus::stranded of the current job, which last made progress at that time.
  std::string stranded(Millis progress, Millis now) const;
  // JobStatus::shortage of the current job.
  std::string shortage(Millis now) const;

 private:
  void add_rounds(JobStatus& status, std::int64_t most_rounds, const Traffic& traffic,
                  Millis now) const;
  void add_workers(JobStatus& status, const JobRecord& job, Millis now) const;
  WorkerStatus worker_status(const WorkerRecord& worker, const MemberRecord& member,
                             Millis now) const;

  const State& state_;
  const Leases& leases_;
  const Membership& membership_;
  const Measurements& measurements_;
};

// JobStatus::links, from the rest of the job's status.
std::string limit_of_links(const JobSpec& job, const JobStatus& status);

}  // namespace frag::rounds
