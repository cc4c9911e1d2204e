// SPDX-License-Identifier: Apache-2.0
//
// The state machine of jobs and rounds, driven by an aggregator or a simulation.
//
// The coordinator combines the classes in coordination/, each of which guarantees the invariants in
// its header: Jobs, Rounds, Places and Acceptance decide over the records, Parts, Leases and
// Membership over workers, Failures over those that fail, Stragglers over slow ones, Measurements
// over evaluators; Retention decides which files are deleted, and JobReport and Roster make
// statuses. The coordinator owns the records and writes them to the store. Every change is one
// Batch, which is stored before it is applied in memory, so a call that throws Errc::io has changed
// nothing and can be repeated.
//
//   job     awaiting_weights --open()--> open <--> paused, either --> finished
//           in the queue: awaiting_weights --open()--> queued --start()--> open
//   round   open --accept() of the deciding result--> closing --close()--> closed
//   part    free -> leased -> accepted; free again if its lease dies or becomes overdue,
//           or if its result is refused
//
// With an asynchronous rule, a round is one server step, made of the next JobSpec::needed()
// results. A part is then free again as soon as its result is in, a result that arrives while a
// round is closing counts in the next round, and no result is late until the job's last step is
// full.
//
// The clock and the store are passed in; there are no threads, sockets or weights here. One thread
// at a time (the aggregator holds a mutex). Errors: Errc::not_found for an unknown job or task,
// Errc::refused with the reason if the state forbids the call, Errc::io if the store failed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/rounds/coordination/acceptance.h"
#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/coordination/failures.h"
#include "libfrag/rounds/coordination/job_report.h"
#include "libfrag/rounds/coordination/jobs.h"
#include "libfrag/rounds/coordination/leases.h"
#include "libfrag/rounds/coordination/measurements.h"
#include "libfrag/rounds/coordination/membership.h"
#include "libfrag/rounds/coordination/parts.h"
#include "libfrag/rounds/coordination/places.h"
#include "libfrag/rounds/coordination/retention.h"
#include "libfrag/rounds/coordination/roster.h"
#include "libfrag/rounds/coordination/rounds.h"
#include "libfrag/rounds/coordination/screening.h"
#include "libfrag/rounds/coordination/speeds.h"
#include "libfrag/rounds/coordination/stragglers.h"
#include "libfrag/rounds/coordination/usual_norm.h"
#include "libfrag/rounds/messages.h"
#include "libfrag/rounds/state.h"
#include "libfrag/rounds/store.h"

namespace frag::rounds {

using Clock = std::function<Millis()>;

enum class OfferKind { task, wait, finished };

// The answer to a worker that asks for work.
template <class Assignment>
struct Offer {
  OfferKind kind = OfferKind::wait;
  Assignment lease = {};  // if kind is task
};

enum class Verdict {
  accepted,  // the result counts from now on
  again,     // the same bytes were accepted before
};

// Files that are no longer needed.
struct Prunable {
  std::vector<std::int64_t> weights;     // versions
  std::vector<Closing::Result> results;  // of closed rounds
};

// Which jobs there are.
struct JobNumbers {
  std::vector<std::int64_t> kept;  // those that are not removed, ascending
  std::int64_t current = 0;        // as Coordinator::newest_job(); 0 if none is kept
  std::int64_t submitted = 0;      // the highest number so far
  std::int64_t queued = 0;         // how many wait for their turn
};

class Coordinator {
 public:
  static constexpr std::int64_t kAllRounds = std::int64_t{1} << 32;

  // Resumes from the contents of the store. `store` must outlive this object.
  Coordinator(Store& store, Clock clock);
  Coordinator(const Coordinator&) = delete;
  Coordinator& operator=(const Coordinator&) = delete;

  // Adds a job that awaits its weights. Outside the queue, it is refused while another job is
  // unfinished.
  std::int64_t submit(const JobSpec& spec, const Submitter& by = {});
  // True if the job awaits its weights, false if it already has weights with this digest. Refused
  // if it has different ones.
  bool awaits(std::int64_t job, const std::string& digest) const {
    return jobs_.awaits(job, digest);
  }
  // The version number that the next weights get, whichever job they belong to.
  std::int64_t next_version() const { return state_.next_version(); }
  // Records the first weights as next_version() and opens round 1; returns the version. Repeating
  // the call with the same bytes returns the same version. A job for the queue enters it instead.
  std::int64_t open(std::int64_t job, const std::string& digest, std::uint64_t bytes);
  // The queued job whose turn it is. The caller stores its weights as next_version(), and starts
  // it.
  std::optional<std::int64_t> due() const { return jobs_.due(); }
  void start(std::int64_t job);
  // Forgets a finished job, whose files the caller has deleted.
  void remove(std::int64_t job);
  // Control an unfinished job; `why` is shown to users. Repeating a call changes nothing. A paused
  // job hands out no tasks but still accepts results of held leases. A stopped job ends at once, or
  // with the round that is closing; a second stop gives up that round too, for the case that it can
  // never be averaged.
  void pause(std::int64_t job, const std::string& why);
  void resume(std::int64_t job);
  void stop(std::int64_t job, const std::string& why, StopCause cause = StopCause::other);
  // Whether the job ends with the round that is closing.
  bool closes_last(std::int64_t job) const { return jobs_.closes_last(job); }

  // Adds a worker, or gives the worker of that name a new token; its old lease is given up and it
  // no longer belongs to a job. `joined_by` is returned by here().
  Joined join(const std::string& name, const std::string& joined_by = "");
  // The worker of that name, if it was heard from within its lease. While it is here, only its
  // owner may replace it.
  std::optional<WorkerRecord> here(const std::string& name) const;
  // The worker whose token this is; nullopt for an unknown token.
  std::optional<std::int64_t> worker_of(const std::string& token) const {
    return membership_.worker_of(token);
  }

  // For a caller that has no work for the worker: notes that it was heard from and stays in its
  // call for `wait`. Returns `finished` if its job is finished (for an evaluator, once every due
  // version is measured), else `wait`.
  OfferKind present(std::int64_t worker, Millis wait, bool evaluates);
  // Returns the lease that the worker holds, or a new one for the part that Parts chooses. The
  // worker stays in its call for `wait` and does not count as gone meanwhile.
  Offer<Lease> next_task(std::int64_t worker, Millis wait, const Abilities& can = {});
  bool has_delivered(std::int64_t worker) const { return parts_.has_delivered(worker); }
  // Renews a lease and returns its length in seconds. Also revives a dead lease if its part is
  // still free. Refused if the lease is lost.
  double heartbeat(std::int64_t worker, const std::string& task, const Beat& beat = {});
  // Frees the task's part at once, for a worker that cannot finish it. Does nothing if the worker
  // no longer holds the task. Without a `failure`, the worker has only left.
  void give_up(std::int64_t worker, const std::string& task, const std::string& failure = {},
               FailureKind kind = FailureKind::of_job);
  // The worker of that name gets no further task of the job, until the aggregator restarts.
  void bar(std::int64_t job, const std::string& name, const std::string& why);
  // Why the job that runs should be stopped; empty if it should not. That is so if no worker could
  // do it for its lease_s, or its first weights have not come. A job that trains also has its
  // deadline_s, and keeps its turn unless a queued one might run instead. Call it about once a
  // second.
  std::string reason_to_make_way();

  void describe(std::int64_t worker, const Machine& machine);
  // Notes what the worker has spent on its last task, and its link, as far as `told` has them.
  void note_activity(std::int64_t worker, const Activity& told);
  // Whether the worker can measure its link, and has not told it lately.
  bool lacks_link(std::int64_t worker) const;
  // Of the workers that are here and read owners' copies; nullopt for one that lacks_link().
  std::vector<std::optional<Link>> links() const;
  void note_absence(const std::string& name, const Machine& machine, Absence absence);
  std::vector<GridWorker> grid_workers() const;
  // Empty if the worker's record has been removed.
  std::string name_of_worker(std::int64_t worker) const;
  // The job of a task, and the name of its worker. Refused unless the worker holds the task.
  std::pair<std::int64_t, std::string> holder_of(std::int64_t worker,
                                                 const std::string& task) const;

  // Called before the bytes of a result are read; throws if the result cannot count. The other
  // pieces of a result that was refused do not count as repetitions.
  Admission admit(std::int64_t worker, const std::string& task, bool is_piece = false);
  // Called before accept() if the result has sizes; see Screening. Refuses the result, or those of
  // the open round that stand out next to it, as reject() does, and returns them. Throws as
  // accept().
  std::vector<Blame> screen(std::int64_t worker, const std::string& task,
                            const CheckedResult& result, const std::vector<TensorScale>& scales);
  // Accepts the result. Throws if it can no longer count because the state changed since admit().
  Verdict accept(std::int64_t worker, const std::string& task, const CheckedResult& result);
  // Refuses an invalid result: its part is free again, and its worker gets no task for one lease.
  // Stops the job if its round gets only such results.
  void reject(std::int64_t worker, const std::string& task, const std::string& why);

  // Returns the version that the worker is measuring, or the oldest due version that is not being
  // measured; `finished` once the job is finished and every due version is measured. A claim lasts
  // for the job's lease_s.
  Offer<EvaluationLease> next_evaluation(std::int64_t worker, Millis wait);
  // Renews a claim and returns its length in seconds. Also renews an expired claim that no other
  // worker has taken. Refused if the version is measured or claimed by another worker;
  // Errc::not_found if there is no such version.
  double renew_claim(std::int64_t worker, std::int64_t version);
  // Ends the worker's claim on any version.
  void give_up_claim(std::int64_t worker);
  // Stores a measurement, which may end the job by its stop rule. The first measurement of a
  // version stays. Errc::not_found for an unknown version.
  void measured(std::int64_t worker, const Measurement& measurement);

  // Applies the passage of time: leases die or become overdue, rounds are extended. Every call
  // about tasks does this first.
  void advance();
  // When advance() next has work to do, as far as is known now.
  std::optional<Millis> next_due() const;

  // The round that waits for its new weights. A restart does not change the answer.
  std::optional<Closing> closing() const { return rounds_.closing(); }
  // Call once the weights of that round are durable as closing().version: opens the next round, or
  // finishes the job. Errc::internal if the round is no longer closing.
  void close(const Closing& closing, const std::string& digest, std::uint64_t bytes,
             const std::vector<Outlier>& left_out = {});
  // Accepted results for steps after the closing one. A stop makes them late.
  std::vector<TaskRecord> queued() const;
  // A closed round as it was when it closed, so that its weights can be computed again.
  // Errc::not_found if there is no such closed round.
  Closing closed(std::int64_t job, std::int64_t round) const;

  // Returns what Retention no longer keeps: weights, now marked as pruned, and the results of one
  // round. The caller then deletes the files.
  Prunable prune();
  // The results that count so far in a job with a Computation.
  std::vector<TaskRecord> computed(std::int64_t job) const { return store_.accepted(job, 1); }
  // Whether the file of a task's result must be kept.
  bool keeps(const TaskRecord& task) const { return retention_.keeps(task); }
  // Adds bytes of received results and sent weights to the current round.
  void count_bytes(std::uint64_t received, std::uint64_t sent);

  // Lists the newest `most_rounds` rounds and sums up the earlier ones.
  JobStatus status(std::int64_t job, std::int64_t most_rounds = kAllRounds) const;
  // Only JobStatus::state, without the cost of a full status.
  std::string state_of(std::int64_t job) const { return name_of(state_.job(job).state); }
  // JobStatus::stopped of a finished job.
  bool was_stopped(std::int64_t job) const {
    return state_.job(job).stopped && state_.job(job).state == JobState::finished;
  }
  // Valid until the state changes.
  const JobRecord& job(std::int64_t id) const { return state_.job(id); }
  // Of the kept jobs, the one that started last or, without one, the newest; else Errc::not_found.
  std::int64_t newest_job() const;
  JobNumbers numbers() const;
  // nullptr if none does. Valid until the state changes.
  const JobRecord* running_job() const { return state_.unfinished_job(); }
  // The number of workers that are here, and have listed all of these abilities.
  std::int64_t able_workers(const Abilities& needed = {kReadsHosted}) const {
    return membership_.able(needed, clock_());
  }
  // The workers that are here to train, without those whose only job has ended.
  std::int64_t trainers() const { return membership_.trainers(clock_()); }
  // JobStatus::stranded of the job that runs.
  std::string stranded() const;
  // The queued jobs, in the order in which they would start.
  const std::vector<std::int64_t>& queue() const;
  // nullopt for an unknown version.
  std::optional<WeightsRecord> weights(std::int64_t version) const;
  Millis now() const { return clock_(); }
  // Increases with every change of a record, and so whenever next_due() or closing() may change.
  std::uint64_t changes() const { return changes_; }
  // Increases whenever there may be work for a waiting worker: a part became free, a round opened
  // or a job ended.
  std::uint64_t openings() const { return openings_; }
  // All records in memory, for tests.
  Batch records() const { return state_.records(); }

 private:
  Change change() const { return {state_, clock_()}; }
  JobReport report() const { return {state_, leases_, membership_, measurements_}; }
  // Stores the batch, then applies it. Returns false if it is empty.
  bool commit(const Change& change);

  void run();
  void hear(std::int64_t worker, Millis wait);
  // The worker's job. A worker without one first enters the open one if that suits it; nullptr if
  // there is none.
  const JobRecord* job_of_worker(std::int64_t worker, const Abilities& can);
  TaskRecord task_of(const std::string& id);
  // Returns the task if this worker's result for it counts or still could. Otherwise counts the
  // refusal and throws it.
  TaskRecord judge(std::int64_t worker, const std::string& id, bool is_piece = false);
  void rest_sender(const TaskRecord& refused);
  void note_failure(std::int64_t job, const std::string& name, Failure failure);
  std::optional<Obstacle> obstacle() const;
  [[noreturn]] void refuse_another(const TaskRecord& task);
  Offer<Lease> grant(const JobRecord& job, std::int64_t worker);
  const WeightsRecord& weights_of(std::int64_t version) const;
  void tell_of_gone();
  void bury_dead();
  void note_loss(const TaskRecord& task);
  bool is_idle(std::int64_t worker) const;

  Store& store_;
  const Clock clock_;
  State state_;  // holds only the tasks of rounds that are not over

  // These read state_. What they remember themselves is not stored.
  Leases leases_{state_};
  Membership membership_{state_};
  Measurements measurements_{state_};
  Roster roster_{state_, membership_};
  Failures failures_{state_, leases_, membership_, roster_};
  Stragglers stragglers_{state_};
  UsualNorm usual_norm_{state_, store_};
  Screening screening_{state_, store_};
  Traffic traffic_;  // since the last round was closed

  // Pure functions of state_.
  const Jobs jobs_{state_};
  const Parts parts_{state_};
  const Speeds speeds_{state_};
  const Places places_{state_};
  const Acceptance acceptance_{state_};
  const Rounds rounds_{state_};
  const Retention retention_{state_};

  Millis next_look_for_gone_ = 0;
  Millis progress_ = 0;            // when a job last began or resumed, or got a result
  std::optional<Millis> blocked_;  // since when reason_to_make_way() has seen an obstacle
  // queue_order() as of that number of changes; a list asks for the status of every queued job.
  mutable std::vector<std::int64_t> queue_;
  mutable std::optional<std::uint64_t> queue_as_of_;
  std::uint64_t changes_ = 0;
  std::uint64_t openings_ = 0;
};

}  // namespace frag::rounds
