// SPDX-License-Identifier: Apache-2.0
//
// A job's rounds in virtual time: the aggregator's real state machine, workers as events in a
// queue, and a SimulatedWork that does the work when a worker's time has passed.
//
// Independent of the real clock: equal job, fleet and work give equal rounds. A run belongs to one
// thread.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "libfrag/rounds/coordinator.h"
#include "trainer/grid/simulation/fleet.h"

namespace frag::trainer {

// The outcome of a task's training.
struct TrainedResult {
  std::string fault;             // why the result cannot count; empty if it can
  rounds::CheckedResult result;  // with a fault, only the number of bytes
};

enum class Fate {
  counts,
  wasted,  // late or refused
};

// The work, real or not, that happens while virtual time stands still.
class SimulatedWork {
 public:
  virtual ~SimulatedWork() = default;

  // Digest and size of the first weights.
  virtual std::pair<std::string, std::uint64_t> first_weights() = 0;
  // The number of fragments in the lease's sample.
  virtual std::int64_t fragments(const rounds::Lease& lease) = 0;
  virtual TrainedResult train(std::int64_t worker, const rounds::Lease& lease) = 0;
  // Whether train() must also be called for late results, because the worker keeps part of them.
  virtual bool needs_late_results() const = 0;
  // The fate of a finished lease. A wasted result is not requested again.
  virtual void delivered(std::int64_t worker, const rounds::Lease& lease, Fate fate) = 0;
  // Digest and size of the next version.
  virtual std::pair<std::string, std::uint64_t> close(const rounds::Closing& closing) = 0;
  // No other versions will be requested again.
  virtual void keep_only(const std::set<std::int64_t>& versions) = 0;
  virtual rounds::Measurement measure(const rounds::EvaluationLease& lease) = 0;
};

// The size of the lease's result in transit, given the weights' size at full precision: half of it
// for fp16; for dgc eight bytes (number and index) per entry in the share that is sent; for bits
// those of all numbers.
std::uint64_t result_bytes(const rounds::Lease& lease, std::uint64_t weights_bytes);

// Called after each closed round with the job's status and the virtual time in seconds.
using RoundReport = std::function<void(const rounds::JobStatus& status, double seconds)>;

struct VirtualOutcome {
  rounds::JobStatus status;
  double seconds = 0;         // virtual time from the opening to the end of the job
  std::int64_t vanished = 0;  // tasks whose worker failed
};

// Runs the job to its end. Throws Errc::unavailable if it cannot end: no result within a thousand
// deadlines (for example, if the quorum needs more workers than there are), only refused results,
// or a job that pauses itself.
VirtualOutcome run_virtual_rounds(const rounds::JobSpec& job, const FleetSettings& fleet,
                                  SimulatedWork& work, const RoundReport& report = {});

}  // namespace frag::trainer
