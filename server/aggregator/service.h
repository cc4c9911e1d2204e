// SPDX-License-Identifier: Apache-2.0
//
// The aggregator as an HTTP service. It connects the coordinator, the files of weights and results,
// and the thread that computes new weights.
//
// Threads: any number of threads may call handle(). One mutex guards the coordinator and its store.
// Bodies are received, checked and stored outside of it. New weights are computed in a background
// thread, also without the mutex, so that heartbeats, polls and status requests are answered
// meanwhile. The round is then `closing`, so no other call changes its results. The request that
// completes a quorum does not wait for the new weights.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include "libfrag/http/server/router.h"
#include "libfrag/http/server/server.h"
#include "libfrag/rounds/aggregate.h"
#include "libfrag/rounds/coordinator.h"
#include "libfrag/weights/safetensors.h"
#include "server/access/authorizer.h"
#include "server/aggregator/disk_reserve.h"
#include "server/aggregator/hosted_data.h"
#include "server/aggregator/job_files.h"
#include "server/aggregator/rate_limit.h"
#include "server/aggregator/rights.h"
#include "server/aggregator/sites/site_service.h"
#include "server/aggregator/sqlite_store.h"
#include "server/aggregator/state_directory.h"
#include "server/aggregator/upload.h"
#include "server/aggregator/upload_slots.h"
#include "server/aggregator/waiting_room.h"
#include "server/aggregator/watch_handlers.h"

namespace frag::aggregator {

// Seconds. Shorter than the time after which our clients close a silent connection.
inline constexpr double kLongestPoll = 25;

struct ServiceOptions {
  std::filesystem::path state;
  std::string join_token;  // a token with all roles; empty: none
  // Maximum size of a job's first weights, in bytes.
  std::uint64_t weights_limit = std::uint64_t{4} << 30;
  std::uint64_t quota = kUsualQuota;  // bytes of all that an owner keeps here
  UploadLimits uploads;
  std::uint64_t min_free = 0;  // bytes of disk to keep free; 0: the default of DiskReserve
  DiskReserve::FreeBytes free_bytes = free_bytes_of;
  double rate = 0;                 // requests per second per client; 0: no limit
  std::set<std::string> trusted;   // proxies whose X-Forwarded-For is trusted
  std::vector<std::string> hosts;  // names to answer to without tokens, besides local ones
  std::string address;             // HOST:PORT in its invitations; empty if it makes none
};

class Service {
 public:
  // Resumes from the state directory, including an interrupted computation of weights.
  // Errc::refused if the directory is in use.
  explicit Service(const ServiceOptions& options);
  // Stops. Destroy the HTTP server first.
  ~Service();
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  // Never throws.
  http::Response handle(http::Request& request);

  // Counts of answers, for /metrics.
  http::RequestCounts& counts() { return watch_.counts(); }

  // Call before the server starts, with its limits.
  void limit(const http::ConnectionLimits& limits) { room_.limit(limits); }

  // Lets /healthz and /metrics report on the server, which must live until it calls no handler.
  void watch(const http::Server& server) { server_ = &server; }

  // Says whether a mirror renders owners' copies; without one, pip workers get no job on a copy.
  void set_own_mirror(bool exists) { has_own_mirror_ = exists; }

  // Ends all long polls and answers 503 from now on. The destructor waits for a running computation
  // of weights. Thread-safe.
  void stop();

 private:
  void add_routes();

  http::Response submit(http::Request& request);
  http::Response put_weights(http::Request& request);
  http::Response weights_offset(http::Request& request);
  http::Response get_weights(http::Request& request);
  http::Response probe(http::Request& request);
  http::Response job_status(http::Request& request);
  http::Response join(http::Request& request);
  http::Response next_task(http::Request& request);
  http::Response heartbeat(http::Request& request);
  http::Response give_up(http::Request& request);
  http::Response stop_for_withdrawal(http::Request& request);
  http::Response put_result(http::Request& request);
  http::Response control_job(http::Request& request, const std::string& verb);
  http::Response remove_job(http::Request& request);
  http::Response next_evaluation(http::Request& request);
  http::Response renew_claim(http::Request& request);
  http::Response give_up_claim(http::Request& request);
  http::Response put_measurement(http::Request& request);
  http::Response result_offset(http::Request& request);

  http::Response owner_status(http::Request& request);
  http::Response put_data(http::Request& request);
  http::Response get_data(http::Request& request);
  http::Response remove_data(http::Request& request);
  http::Response list_computed(http::Request& request);
  http::Response get_computed(http::Request& request);
  http::Response bar_worker(http::Request& request);

  http::Response grid_status(http::Request& request);
  http::Response note_absence(http::Request& request);

  // The number of the request's job. Every route about a job passes here: HttpError 401 or 403
  // without that right, and 404 if the request names the identity of another job.
  std::int64_t job_for(const http::Request& request, Right right);
  // The same for a job that the path does not name. Needs the mutex.
  void require_job(const http::Request& request, std::int64_t job, Right right);

  // The name in the request's invitation. HttpError 401 or 403 unless it is that of an owner.
  std::string invited_owner(const http::Request& request);
  // The results of the request's job.
  std::vector<rounds::TaskRecord> computed_for(const http::Request& request);
  // These need the mutex. An owner without an invitation only claims a name, and has no copies.
  std::vector<std::int64_t> jobs_on(const CopyName& copy) const;
  void forget_job(std::int64_t job);
  void expire_copies();

  // The quota, in quota.cc. These need the mutex; those that require throw HttpError 413.
  std::map<std::string, std::uint64_t> bytes_of_owners() const;
  std::uint64_t bytes_of_owner(const std::string& owner) const;
  std::uint64_t quota_of(const rounds::JobSpec& spec) const;
  static void require_quota(std::uint64_t quota, std::uint64_t used, std::uint64_t more);
  // For a new job whose first weights have that many bytes. A copy that only it would read goes.
  void require_room(const rounds::JobSpec& spec, const rounds::Submitter& by, std::uint64_t bytes);
  // For a job that awaits them. If they do not fit, it is removed.
  void require_room_for_weights(std::int64_t job, std::uint64_t bytes);
  // Why the job must end; empty if its owner is within the quota.
  std::string beyond_quota(const rounds::JobRecord& job) const;

  void admit(http::Request& request);
  std::int64_t require_worker(const http::Request& request, Roles roles = kAnyRole);

  // Calls `use(coordinator_)` under the mutex, then wakes the threads that its changes concern,
  // even if it throws.
  template <class Use>
  auto coordinate(const Use& use);
  // Answers a long poll.
  template <class Ask>
  http::Response offer(http::Request& request, Roles roles, const Ask& ask);
  // How the files of a lease for that version travel. Needs the mutex.
  rounds::Travel travel_of(const rounds::JobRecord& job, std::int64_t version);
  // A seat for a poll that must wait. Needs the mutex. Throws ComeBack.
  WaitingRoom::Seat seat_for(std::int64_t worker, const http::Request& request);
  // Why jobs cannot continue; empty if they can. Needs the mutex.
  std::string trouble();
  // The job's status, including trouble(). Needs the mutex.
  rounds::JobStatus status_of(std::int64_t job, std::int64_t most_rounds);
  void wake(std::uint64_t changes, std::uint64_t openings);

  class TaskLock;
  // HttpError 410 if the weights have been pruned meanwhile, 404 if the file is missing.
  std::shared_ptr<const FileReader> open_weights(std::int64_t version);
  // The steps that lead to these weights from an earlier version. HttpError 410 if one is missing.
  std::vector<std::shared_ptr<const FileReader>> open_steps(std::int64_t since,
                                                            const rounds::WeightsRecord& weights);
  std::shared_ptr<const rounds::TensorLayout> layout_of(std::int64_t version);
  std::shared_ptr<const rounds::ChangeMeter> meter_of(std::int64_t version);
  // Checks a whole upload. Refuses it with HttpError 422.
  rounds::CheckedResult check(std::int64_t worker, const rounds::Admission& admission,
                              const Upload& upload, const rounds::ChangeMeter* meter);
  // Compares the result with others. Needs the mutex. HttpError 422 if it is refused.
  void screen(std::int64_t worker, const std::string& task, const rounds::CheckedResult& result,
              const rounds::ChangeMeter& meter);
  void refuse_result(std::int64_t worker, const std::string& task, const std::string& why);
  void remove_orphans();
  void remove_weights(std::int64_t version);
  void remove_files_of(const rounds::JobRecord& job);
  void prune();

  void run_background();
  void repeat_weights(const std::filesystem::path& file, std::int64_t version);
  void start_queued(std::int64_t job);
  void average(const rounds::Closing& closing, std::unique_lock<std::mutex>& lock);
  std::string trouble_text(const std::exception& error) const;
  void stop_job(std::int64_t job, const std::string& why,
                rounds::StopCause cause = rounds::StopCause::other);
  // These need the mutex.
  void stop_now(std::int64_t job, const std::string& why,
                rounds::StopCause cause = rounds::StopCause::other);
  void review_jobs();
  rounds::StepFiles step_files(const rounds::Closing& closing) const;

  // Constant after construction.
  const ServiceOptions options_;
  http::Router router_;

  StateDirectory directory_;
  const HostedData hosted_{directory_.data()};
  Authorizer authorizer_;
  RateLimit rate_;
  DiskReserve disk_;
  UploadSlots slots_;
  WaitingRoom room_;
  std::atomic<const http::Server*> server_ = nullptr;
  std::atomic<bool> has_own_mirror_ = false;
  SiteService sites_;

  std::mutex mutex_;                  // guards all below except layout and meters
  std::condition_variable openings_;  // wakes long polls: there may be a task
  std::condition_variable changes_;   // wakes the background thread: a round or a deadline changed
  std::condition_variable tried_;     // a computation of weights has succeeded or failed
  SqliteStore store_;
  rounds::Coordinator coordinator_;
  std::set<std::string> settling_;      // tasks with a TaskLock
  std::atomic<bool> stopping_ = false;  // also read without the mutex
  bool averaging_ = false;
  std::chrono::steady_clock::time_point next_expiry_{}, next_review_{};
  std::string trouble_;  // why the last computation of weights failed; empty if it succeeded

  std::mutex layout_mutex_;  // guards the most recently used layout and meters
  std::int64_t layout_version_ = -1;
  std::shared_ptr<const rounds::TensorLayout> layout_;
  std::map<std::int64_t, std::shared_ptr<const rounds::ChangeMeter>> meters_;  // by version

  // Read access for the page, tables and metrics. Its functions lock mutex_.
  JobSource job_source();
  Vitals vitals();
  WatchHandlers watch_;
  std::optional<JobFiles> files_;  // created after remove_orphans()

  std::thread background_;
};

template <class Use>
auto Service::coordinate(const Use& use) {
  const std::lock_guard lock(mutex_);
  // Wakes waiting threads even if `use` throws: a refused call also changes counters, and every
  // call can expire leases.
  struct Waker {
    Service& service;
    std::uint64_t changes, openings;
    ~Waker() { service.wake(changes, openings); }
  } const waker{*this, coordinator_.changes(), coordinator_.openings()};
  return use(coordinator_);
}

}  // namespace frag::aggregator
