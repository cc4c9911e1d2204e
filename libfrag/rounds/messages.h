// SPDX-License-Identifier: Apache-2.0
//
// The JSON messages between submitter, aggregator and workers. docs/reference/rounds.md has
// examples.
//
//   POST /v1/jobs                        JobSpec -> 201 {"job": J, "state": "awaiting_weights"}
//   PUT  /v1/jobs/{J}/weights            safetensors -> 200 {"job": J, "state": "open"}
//   POST /v1/jobs/{J}/pause|resume|stop  -> 200 {"job": J, "state": ...}
//   POST /v1/jobs?queue=1&owner=NAME     the same, but with its weights the job is "queued"
//   DELETE /v1/jobs/{J}                  -> 200 {"job": J, "state": "removed"}
//   GET  /v1/jobs/{J}                    -> 200 JobStatus
//   GET  /v1/status                      -> 200 JobStatus of the job that started last
//   POST /v1/workers                     {"name": N} -> 201 {"worker": W, "token": T}
//   GET  /v1/jobs/{J}/results/{P}        -> 200 the file of part P of a Computation
//   POST /v1/tasks                       {"wait_s": 20, "can": Abilities}
//                                        -> 200 {"state": "task", "lease": Lease}
//                                         | 200 {"state": "wait"}: ask again
//                                         | 200 {"state": "finished"}: the job has ended
//   POST /v1/tasks/{id}/heartbeat        -> 200 {"lease_s": S} | 409 the lease is lost
//   DELETE /v1/tasks/{id}?failure=TEXT   -> 200: the part is free again
//   PUT  /v1/tasks/{id}/result           safetensors -> 200 {"state": "accepted"} | 422 refused
//                                         | 409 too late, or another worker's task
//   POST /v1/evaluations                 {"wait_s": 20} -> as for tasks, with an EvaluationLease
//   POST /v1/evaluations/{V}/heartbeat   -> 200 {"lease_s": S}
//                                         | 409 measured, or another worker's
//   PUT  /v1/evaluations/{V}             Measurement -> 200
//   GET  /v1/weights/{V}                 -> 200 safetensors with a strong ETag
//   GET  /v1/weights/{V}?since=B         -> 200 the steps from B to V | 410 not kept
//
// Calls about tasks and evaluations have the header "Authorization: Bearer T".
//
// A worker belongs to the job that is open when it first asks for a task, or else to the next one
// that opens, if that suits it. It enters the next job after one that is `continued`. Versions
// of weights are numbered over all jobs of an aggregator, so no two jobs share a number. "W" is a
// number. A worker that joins again under the same name keeps its number, gets a new token, and
// loses its old lease.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/rounds/job_spec.h"
#include "libfrag/rounds/link_messages.h"
#include "libfrag/rounds/round_counts.h"

namespace frag::rounds {

// A worker's report on a result. It is part of the result's file ("report", next to "card"), so
// that the file can be delivered by other means.
struct ResultReport {
  std::string task;
  std::int64_t fragments = 0;  // distinct fragments that it trained on
  std::int64_t steps = 0;
  double loss = 0;  // means over the last local epoch
  double accuracy = 0;
  double seconds = 0;  // training time
  // What it was computed from; empty if the worker does not say. The aggregator does not store
  // them.
  std::string start = {};    // XXH3-128 of the weights file
  std::string dataset = {};  // the id of the job's dataset, or kOwnDataset

  bool operator==(const ResultReport&) const = default;
};

// Stands for any other dataset than the job's, without the sources that the job reserves. Nothing
// else about it leaves its worker.
inline constexpr char kOwnDataset[] = "own";

// The loss in the report of a training that diverged. It is beyond what a report may state, so the
// aggregator refuses the result and learns that its job diverges.
inline constexpr double kDivergedLoss = 1e300;

Json to_json(const ResultReport& report);
// Accepts null, for a file without a report: then everything is zero. Errc::bad_input for invalid
// values.
ResultReport result_report_from_json(const Json& json);

struct Lease {
  std::string task;
  std::int64_t job = 0;
  std::int64_t round = 0;    // from 1
  std::int64_t part = 0;     // in [0, nodes)
  std::int64_t weights = 0;  // the version to start from
  double lease_s = 30;
  std::string model;
  std::string module_sha256;  // as in JobSpec
  std::string dataset;
  std::vector<std::string> mirrors;
  std::int64_t rounds = 0;  // of the job, if local.scheduled(); else 0
  TrainSpec local;
  SampleSpec sample;
  RuleSpec rule;
  Compression compression;
  // The worker's newest accepted task in this job; "" if there is none. State that the worker kept
  // from that task (such as a compression's residual) is still valid; what later tasks added must
  // be undone.
  std::string accepted;
  std::string weights_digest;  // XXH3-128 of the version's file

  std::optional<Computation> compute = {};  // with its own part alone
  bool hosted = false;                      // as in JobSpec
  Json calls = {};                          // the same, only for workers that run them
  Travel travel = {};

  // How many samples the partition has drawn, with this one. The first sample of even batches has
  // round 0, as in `fragtrain fit`; otherwise it has round 1.
  std::int64_t draws() const {
    return static_cast<std::int64_t>(sample.round) + (local.batches == BatchOrder::even ? 1 : 0);
  }
};

// Unknown keys of leases and statuses are ignored, except among the settings. Errc::refused if a
// lease states another protocol.
Json to_json(const Lease& lease);
Lease lease_from_json(const Json& json);

// Asks an evaluator to measure one version.
struct EvaluationLease {
  std::int64_t job = 0;
  std::int64_t round = 0;  // the round that made the version; 0 for the first weights
  std::int64_t weights = 0;
  double lease_s = 30;
  std::string model;
  std::string module_sha256;
  std::string dataset;
  std::vector<std::string> mirrors;
  SampleSpec sample;
  std::string weights_digest;  // as in Lease
  Travel travel = {};
};

Json to_json(const EvaluationLease& lease);
EvaluationLease evaluation_lease_from_json(const Json& json);

// An evaluator's answer. The job's curves are drawn from these.
struct Measurement {
  std::int64_t round = 0;
  std::int64_t weights = 0;
  std::int64_t fragments = 0;
  double accuracy = 0;
  double loss = 0;  // mean cross-entropy, nats

  bool operator==(const Measurement&) const = default;
};

Json to_json(const Measurement& measurement);
// Errc::bad_input if a number is missing, out of range or not finite.
Measurement measurement_from_json(const Json& json);

struct RoundStatus : RoundCounts {
  std::int64_t round = 0;
  std::string state;  // "open" | "closing" (being averaged) | "closed" | "stopped"
  std::int64_t nodes = 0;
  double seconds = 0;         // from opening until closing, or until now
  double opened = 0;          // seconds since the Unix epoch
  std::int64_t weights = -1;  // the version that it made; -1 before
  double staleness = 0;       // mean over the results that count
  // Means over the results that count, as reported by the workers; 0 if they reported nothing.
  double loss = 0;
  double accuracy = 0;
};

// The sums over several rounds.
struct RoundTotals : RoundCounts {
  std::int64_t closed = 0;  // number of closed rounds

  void add(const RoundStatus& round);
};

// What a worker says about its time.
struct Activity {
  std::string phase;           // as in Beat, while it holds a task
  std::optional<Spent> spent;  // on its newest task
  std::optional<Link> link;
};

struct WorkerStatus {
  std::string name;
  // "waiting" | "training" | "measuring" | "left" (its job has ended) | "silent" (it has not asked
  // for its next task) | "gone" (silent for longer than a lease)
  std::string state;
  std::int64_t taken = 0;
  std::int64_t late = 0;
  double speed = 0;  // fragments per second of its newest result, over the whole lease; 0 before
  double heard = 0;  // seconds since the worker was last heard from
  std::string failure = {};  // why it cannot do this job's tasks; empty if it can
  Activity activity = {};
};

// What a worker says about its machine; either may be empty.
struct Machine {
  std::string system;  // "Debian GNU/Linux 12 (bookworm), x86_64"
  std::string device;  // "cpu, 8 threads, LibTorch 1.13.1"
};

// A worker as the whole grid sees it, whatever job runs.
struct GridWorker {
  std::string name;
  std::string state;  // "working" | "waiting" | "resting" | "failing" | "gone"
  Machine machine = {};
  std::string reason = {};  // why it rests or fails
  double speed = 0;         // as in WorkerStatus, of its newest result in any job
  double heard = 0;         // the same
  Activity activity = {};
};

Json to_json(const GridWorker& worker);
// Of a GridWorker or a WorkerStatus.
Activity activity_in(const Json& worker);

// Begins the reason of a job that was stopped because all of its workers fail.
inline constexpr char kNobodyCan[] = "because no worker can do it: ";

// An event in a job, shown to users.
struct EventStatus {
  std::int64_t number = 0;  // from 1, over all jobs
  double when = 0;          // seconds since the Unix epoch
  std::int64_t round = 0;   // 0 if the event does not belong to a round
  std::string kind;         // one word: "gone", "late", "refused", "paused", ...
  std::string text;
};

struct JobStatus {
  std::int64_t job = 0;
  std::string name;
  std::string state;     // "awaiting_weights" | "queued" | "open" | "paused" | "finished"
  bool stopped = false;  // it ended early, and not because of its own stop rule
  std::string reason;    // why it is paused or ended; may be empty
  // For the current job: the problem that stops the aggregator, usually a full disk. Empty if there
  // is none.
  std::string trouble;
  std::string rule;
  std::int64_t nodes = 0;
  std::int64_t rounds = 0;
  std::int64_t needed = 0;
  std::int64_t weights = -1;  // the newest version, -1 before the first
  // The newest rounds in order, the open one last; `earlier` sums up those before.
  std::vector<RoundStatus> history;
  RoundTotals earlier;
  std::vector<WorkerStatus> workers;
  std::vector<Measurement> measurements;  // by version
  std::vector<EventStatus> events;        // the newest 200, oldest first
  std::string owner = {};                 // empty if its submitter has no name
  std::int64_t ahead = 0;     // if it is queued: the jobs before it, with the one that runs
  std::string stranded = {};  // why an open job makes no progress; empty if it does
  std::string shortage = {};  // why workers that are here do not fill its nodes; may be empty
  std::string identity = {};  // as in JobRecord
  std::string links = {};     // says so if transfers take most of the workers' time; else empty
};

// The job's state in messages and for people: "stopped" for a job that was stopped.
std::string shown_state(const JobStatus& status);
inline bool has_ended(std::string_view shown_state) {
  return shown_state == "finished" || shown_state == "stopped";
}

// The sums over all rounds of the job.
RoundTotals totals_of(const JobStatus& status);

Json to_json(const JobStatus& status);
JobStatus job_status_from_json(const Json& json);

}  // namespace frag::rounds
