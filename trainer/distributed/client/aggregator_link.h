// SPDX-License-Identifier: Apache-2.0
//
// The trainer's client for the protocol in libfrag/rounds/messages.h: one request per call, no
// retries.
//
// Belongs to one thread; use one per thread. Every call throws Errc::unavailable if no answer came
// (or a 5xx or 429), Errc::refused if the token is not accepted, and Errc::interrupted soon after a
// SIGINT or SIGTERM.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/http/client/client.h"
#include "libfrag/rounds/messages.h"
#include "trainer/distributed/client/lanes.h"

namespace frag::trainer {

enum class TaskState { task, wait, finished };

// The answer to a request for work.
template <class Lease>
struct Offered {
  TaskState state = TaskState::wait;
  Lease lease{};                      // valid if state is task
  std::chrono::seconds come_back{0};  // if state is wait: the pause before the next request
  bool wants_link = false;            // the same: the worker should measure its link
};

enum class Reception {
  accepted,
  late,     // 409: the round has closed, or another result for the part counts
  refused,  // 413, 422: because of the result's content
};

struct ResultAnswer {
  Reception verdict = Reception::accepted;
  std::string reason;  // the aggregator's reason if it was not accepted
};

enum class Turn { at_once, in_queue };

// One entry of the list of jobs.
struct JobBrief {
  bool has_ended = false;
  std::int64_t closed = 0;  // rounds
};

// A part of a Computation that has a result.
struct DonePart {
  std::int64_t part = 0;
  std::string worker;  // its name; empty if the aggregator has forgotten it
};

// Why a worker gives up a lease; empty if it only leaves.
struct LeaseFailure {
  std::string why;
  bool is_of_machine = false;  // it would fail in any job
};

// The lease's path in the protocol: "/v1/tasks/1-4-2-1".
std::string path_of(const rounds::Lease& lease);
std::string path_of(const rounds::EvaluationLease& lease);

// Where the copies of datasets lie; each is a mirror at this address, a slash and its id.
inline std::string hosted_at(const std::string& aggregator) {
  return aggregator + "/v1/data";
}

// A job's number can be given again after the aggregator is restored from a backup. So once a link
// has seen a job, its requests name that job's identity, and throw Errc::not_found if it is gone.
class AggregatorLink {
 public:
  // Errc::usage if `url` is not http:// or https://. `token` may be empty.
  AggregatorLink(const std::string& url, const std::string& token);

  const std::string& url() const { return url_; }

  // From now on, requests end with Errc::interrupted after this time, not because of a signal.
  void end_after(std::chrono::milliseconds time);
  // The same once this returns true; any thread may call it.
  void end_if(const std::function<bool()>& cancelled) { lanes_.set_cancelled(cancelled); }

  // Large transfers use that many connections from now on, as a lease has allowed.
  void allow(int connections) { lanes_.allow(connections); }

  // From now on, sends the token of a worker that joined before.
  void act_as(const std::string& token) { lanes_.set_bearer_token(token); }

  // What requests for work and note_absence() say about this machine.
  void describe(rounds::Machine machine) { machine_ = std::move(machine); }
  // Says why the worker of that name asks for no work; it need not have joined.
  void note_absence(const std::string& name, const std::string& why, bool is_failure);

  // Joins under `name` and uses the token it receives from then on; returns that token for other
  // links.
  std::string join(const std::string& name);
  // Asks for a task; the aggregator may wait up to `wait_s` seconds before it answers.
  Offered<rounds::Lease> ask_for_task(double wait_s, const rounds::Abilities& can = {},
                                      const rounds::Activity& told = {});
  // Version `version` as a safetensors file. Throws AnswerError with status 410 if it is no longer
  // kept. After Errc::unavailable the next call for the same version resumes the transfer; so do
  // all uploads.
  std::string weights(std::int64_t version);
  // For one who has parts of that file already: as Lanes::fill(), unchecked.
  // With `since`, the file is that of the steps from that version on.
  void fill_weights(std::int64_t version, ArrivingFile& file,
                    std::optional<std::int64_t> since = {});

  ResultAnswer send_result(const std::string& task, const std::string& file);
  // `path` as path_of(). False if the lease is lost.
  bool heartbeat(const std::string& path, rounds::Beat beat = {});
  // Frees the lease at once, so that another worker can take it.
  void give_up(const std::string& path, const LeaseFailure& failure = {});
  // Stops the job of this lease, because its dataset must no longer be used.
  void report_withdrawal(const std::string& path, const std::string& why);

  // Asks for a version to measure; waits as ask_for_task.
  Offered<rounds::EvaluationLease> ask_for_evaluation(double wait_s);
  // False if the measurement is no longer wanted.
  bool send_measurement(const rounds::Measurement& measurement);

  // Returns the new job's number. In the queue it belongs to the token's name or, without tokens,
  // to this user's. With the `bytes` of its first weights, a quota refuses it before they are sent.
  std::int64_t submit(const rounds::JobSpec& job, Turn turn = Turn::at_once,
                      std::uint64_t bytes = 0);
  void send_first_weights(std::int64_t job, const std::string& file);
  // `what` is "pause", "resume" or "stop". Returns the job's new state, whose status shows
  // `reason`. Throws Errc::refused if the job's state does not allow it.
  std::string control(std::int64_t job, const std::string& what, const std::string& reason);
  // Stops the job. One that computes counts as done, so its workers wait for its owner's next.
  void end_as_done(std::int64_t job, const std::string& reason);

  // The status of `job`, default: the one that started last. Parts unchanged since the last call
  // are not sent again.
  rounds::JobStatus status(std::optional<std::int64_t> job = std::nullopt);
  // For the owner of a job with a Computation: the parts that have a result, and one of them.
  std::vector<DonePart> computed_parts(std::int64_t job);
  std::string computed(std::int64_t job, std::int64_t part);
  // The worker of that name gets no further part of the job.
  void bar(std::int64_t job, const std::string& worker, const std::string& why);

  // What an invited owner keeps there, as GET /v1/owner has it.
  Json owner();
  // Adds a file to the copy of that dataset, unless it is there. `sent` gets its bytes in steps,
  // from one thread at a time.
  void send_data(const std::string& id, const std::string& name, const FileReader& file,
                 const std::function<void(std::uint64_t)>& sent);
  // Deletes that copy, or what has arrived of it, unless a job needs it. A finished training does
  // not.
  void remove_unread_data(const std::string& id);

  // Forgets a finished job and deletes its files.
  void remove(std::int64_t job);
  // The workers, the queue and the quotas, as GET /v1/grid has them.
  Json grid();
  // The list of jobs, as GET /v1/jobs has it.
  Json jobs();
  // The job's entry in the list of jobs. Throws Errc::not_found if there is no such job.
  JobBrief brief(std::int64_t job);

 private:
  // Sends a request that shows the user's token. If no aggregator answers or the token is not
  // accepted, the error says what the user can do.
  http::Answer ask(const std::function<http::Answer()>& send) const;
  Json of_same_protocol(const http::Answer& answer, const std::string& what) const;
  std::string download(const std::string& path, const std::string& what);
  http::Answer upload(const std::string& place, const LeavingFile& file);
  std::string name_of_weights(std::int64_t version) const;
  http::Client& client() { return lanes_.first(); }
  std::string at(const std::string& path) const { return url_ + path; }
  // The query that names the job's identity, if it is known.
  std::string naming(std::int64_t job) const;
  std::string path_of_job(std::int64_t job, const std::string& rest = {}) const;
  Json with_machine(Json body) const;

  std::string url_;
  bool has_token_;  // the user gave one
  Lanes lanes_;
  rounds::Machine machine_;
  std::map<std::int64_t, std::string> identities_;  // by job
  std::int64_t followed_ =
      0;  // the job last submitted or asked for by number, whose weights are meant
  // Left by an interrupted transfer, for the next attempt.
  std::string arriving_path_;
  http::PartialBody arriving_;
  std::optional<ArrivingFile> arriving_in_pieces_;
  std::string broken_upload_;  // its path
  // The last status received.
  struct KnownStatus {
    std::string path;
    std::string tag;
    std::chrono::steady_clock::time_point when;
    rounds::JobStatus status;
  };
  std::optional<KnownStatus> known_;
};

}  // namespace frag::trainer
