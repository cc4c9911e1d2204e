// SPDX-License-Identifier: Apache-2.0
//
// Start, stop and background thread of the service. The endpoints are in handlers.cc and
// the other files of handlers.
#include "server/aggregator/service.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <system_error>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/http/server/browser_guard.h"
#include "libfrag/http/server/forwarded.h"
#include "libfrag/http/server/server.h"
#include "libfrag/rounds/aggregate.h"
#include "server/aggregator/requests.h"

namespace frag::aggregator {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kRetry{2000}, kReviewEvery{1000};
// Per weight, in all kept steps together. With their scales, they are nearly as large as a version.
constexpr int kBitsOfKeptSteps = 24;
constexpr int kRestartSeconds = 5;  // the usual time of a restart

// Starts at the system time and then follows a steady clock, so that setting the system clock
// expires no lease.
rounds::Clock steady_wall_clock() {
  using std::chrono::duration_cast;
  const auto wall = std::chrono::system_clock::now().time_since_epoch();
  const auto start = std::chrono::steady_clock::now();
  return [wall, start] {
    const auto since = std::chrono::steady_clock::now() - start;
    return static_cast<rounds::Millis>(duration_cast<milliseconds>(wall + since).count());
  };
}

sums::Clock in_seconds(rounds::Clock clock) {
  return [millis = std::move(clock)] { return static_cast<double>(millis()) / 1000; };
}

void log(const std::string& line) {
  std::fprintf(stderr, "fragagg: %s\n", line.c_str());
}

}  // namespace

Service::Service(const ServiceOptions& options)
    : options_(options),
      directory_(options.state),
      authorizer_(options.join_token, directory_.tokens(), directory_.key()),
      rate_(options.rate),
      disk_(directory_.weights(0).parent_path(), options.min_free, options.free_bytes),
      slots_(directory_, disk_, options.uploads),
      sites_(directory_.sites(), in_seconds(steady_wall_clock()), authorizer_, slots_),
      store_(directory_.database()),
      coordinator_(store_, steady_wall_clock()),
      watch_(
          job_source(), [this] { return vitals(); }, options.state) {
  sync_directory(options.state);  // makes the new database file durable
  remove_orphans();
  add_routes();
  files_.emplace(job_source(), directory_.jobs());
  background_ = std::thread([this] { run_background(); });
}

Service::~Service() {
  stop();
  background_.join();
}

void Service::stop() {
  sites_.stop();
  const std::lock_guard lock(mutex_);
  stopping_ = true;
  openings_.notify_all();
  changes_.notify_all();
  tried_.notify_all();
}

JobSource Service::job_source() {
  const auto locked = [this](auto ask) {
    return [this, ask](auto... argument) {
      const std::lock_guard lock(mutex_);
      return ask(coordinator_, argument...);
    };
  };
  using rounds::Coordinator;
  return {.numbers = locked([](const Coordinator& c) { return c.numbers(); }),
          .status = locked([this](const Coordinator&, std::int64_t job) {
            return status_of(job, Coordinator::kAllRounds);
          }),
          .changes = locked([](const Coordinator& c) { return c.changes(); })};
}

Vitals Service::vitals() {
  const http::Server* server = server_;
  Vitals now{.connections = server != nullptr ? server->connections() : http::Connections::Stats{},
             .room = room_.stats(),
             .sites = sites_.counts()};
  const std::lock_guard lock(mutex_);
  now.trouble = trouble();
  now.stranded = coordinator_.stranded();
  for (const rounds::GridWorker& worker : coordinator_.grid_workers()) ++now.workers[worker.state];
  return now;
}

std::string Service::trouble() {
  if (!trouble_.empty()) return trouble_;
  const std::string why = disk_.trouble();
  return why.empty() ? store_.trouble() : why;
}

rounds::JobStatus Service::status_of(std::int64_t job, std::int64_t most_rounds) {
  rounds::JobStatus status = coordinator_.status(job, most_rounds);
  if (job == coordinator_.newest_job()) status.trouble = trouble();
  return status;
}

http::Response Service::handle(http::Request& request) {
  try {
    if (stopping_)
      throw http::try_later("the aggregator is shutting down; its state is kept", kRestartSeconds);
    if (authorizer_.open()) http::refuse_other_sites(request, options_.hosts);
    admit(request);
    if (request.path.starts_with("/v1/")) require_protocol_of(request, options_.address);
  } catch (const std::exception& error) {
    return http::problem_of(error);
  }
  http::Response response = router_.handle(request);
  if (response.status == 401) response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

// Applies the request limit of the client. Requests from loopback have none.
void Service::admit(http::Request& request) {
  request.remote = http::client_address(request, options_.trusted);
  if (http::is_loopback(request.remote) || request.path == "/healthz") return;
  // All desktops may share one token, and each reads many images. WaitingRoom limits them.
  if (request.method == "GET" && request.path.starts_with("/v1/data/") &&
      authorizer_.may_read(request))
    return;
  rate_.admit(authorizer_.client_of(request));
}

// Removes results that were stored but not acknowledged (workers send them again), and files that
// an interrupted prune() left.
void Service::remove_orphans() {
  std::vector<std::filesystem::path> orphans;
  for (const auto& entry : std::filesystem::directory_iterator(directory_.results())) {
    const std::string stem = entry.path().stem().string();
    const auto task = store_.find_task(stem.substr(0, stem.rfind('-')));
    const bool counts = task && coordinator_.keeps(*task) &&
                        entry.path() == directory_.result(task->id, task->digest);
    if (!counts) orphans.push_back(entry.path());
  }
  std::error_code ignored;  // a file that cannot be removed only takes space
  for (const auto& path : orphans) std::filesystem::remove(path, ignored);
  for (const auto& weights : coordinator_.records().weights) {
    if (weights.pruned) remove_weights(weights.version);
  }
}

void Service::remove_weights(std::int64_t version) {
  std::error_code ignored;
  std::filesystem::remove(directory_.weights(version), ignored);
  std::filesystem::remove(directory_.memory(version), ignored);
}

void Service::prune() {
  const rounds::Prunable gone = coordinator_.prune();
  std::error_code ignored;
  for (const auto& result : gone.results) {
    std::filesystem::remove(directory_.result(result.task, result.digest), ignored);
  }
  for (const std::int64_t version : gone.weights) remove_weights(version);
}

void Service::run_background() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const std::uint64_t openings = coordinator_.openings();
    milliseconds pause = std::chrono::hours(1);
    try {
      coordinator_.advance();
      review_jobs();
      if (coordinator_.openings() != openings) openings_.notify_all();
      if (const auto closing = coordinator_.closing()) {
        average(*closing, lock);
        continue;
      }
      if (const auto job = coordinator_.due()) {
        start_queued(*job);
        openings_.notify_all();
        continue;
      }
      expire_copies();
      if (coordinator_.running_job() != nullptr) pause = kReviewEvery;
      if (const auto due = coordinator_.next_due()) {
        pause =
            milliseconds(std::clamp<rounds::Millis>(*due - coordinator_.now(), 0, pause.count()));
      }
      trouble_.clear();
    } catch (const std::exception& error) {
      // Usually a full disk. Nothing is lost: the records still say what to do, and it is retried.
      const std::string text = trouble_text(error);
      if (trouble_ != text) log("cannot continue, retrying: " + text);
      trouble_ = text;
      pause = kRetry;
    }
    if (coordinator_.openings() != openings) openings_.notify_all();
    if (!stopping_) changes_.wait_for(lock, pause);
  }
}

// Adds what to do if retrying does not help, for example if a file is missing.
std::string Service::trouble_text(const std::exception& error) const {
  const char* const way_out =
      "; if you cannot repair this, stop the job, then stop it again to abandon the round";
  return std::string(error.what()) + (coordinator_.closing() ? way_out : "");
}

// A stop that would abandon a round first waits until computing its weights has succeeded or
// failed. If it succeeds, the round is kept. The wait also keeps a running computation from writing
// into the files of the next job.
void Service::stop_job(std::int64_t job, const std::string& why, rounds::StopCause cause) {
  std::unique_lock lock(mutex_);
  const bool settled = tried_.wait_for(lock, std::chrono::duration<double>(kLongestPoll), [&] {
    return stopping_ || !coordinator_.closes_last(job) || (!averaging_ && !trouble_.empty());
  });
  if (!settled) throw http::try_later("the weights of the last round are being computed");
  if (stopping_) throw http::try_later("the aggregator is shutting down; its state is kept");
  const std::uint64_t changes = coordinator_.changes(), openings = coordinator_.openings();
  stop_now(job, why, cause);
  wake(changes, openings);
}

void Service::stop_now(std::int64_t job, const std::string& why, rounds::StopCause cause) {
  const std::vector<rounds::TaskRecord> queued = coordinator_.queued();
  coordinator_.stop(job, why, cause);
  std::filesystem::remove(directory_.queued(job));
  for (const rounds::TaskRecord& task : queued) {
    if (store_.find_task(task.id)->state == rounds::TaskState::late) {
      std::error_code ignored;  // a file that cannot be removed only takes space
      std::filesystem::remove(directory_.result(task.id, task.digest), ignored);
    }
  }
}

// Stops the jobs of revoked owners, and one that blocks others or exceeds its owner's quota. With
// many files or workers it runs less often, so that it takes a fiftieth of the time at most.
void Service::review_jobs() {
  constexpr int kRestFactor = 50;
  const auto began = std::chrono::steady_clock::now();
  if (began < next_review_) return;
  const auto stop_if = [this](std::int64_t job, const std::string& why) {
    if (why.empty() || coordinator_.closes_last(job)) return;
    stop_now(job, why);
    log("job " + std::to_string(job) + ": stop, " + why);
  };
  for (const std::int64_t number : coordinator_.numbers().kept) {
    const rounds::JobRecord& job = coordinator_.job(number);
    if (job.state != rounds::JobState::finished && job.invited && !authorizer_.open() &&
        !authorizer_.knows(job.owner, kSubmit))
      stop_if(number, "because the token of its owner was revoked");
  }
  if (const rounds::JobRecord* job = coordinator_.running_job()) {
    const std::string why = coordinator_.reason_to_make_way();
    stop_if(job->id, why.empty() ? beyond_quota(*job) : why);
  }
  const auto ended = std::chrono::steady_clock::now();
  next_review_ =
      ended + std::max<std::chrono::nanoseconds>(kReviewEvery / 2, kRestFactor * (ended - began));
}

void Service::average(const rounds::Closing& closing, std::unique_lock<std::mutex>& lock) {
  const auto back = [&] {
    lock.lock();
    averaging_ = false;
    tried_.notify_all();
  };
  // A job that computes changes no weights.
  const bool computes = coordinator_.job(closing.job).spec.compute.has_value();
  const rounds::WeightsRecord base = coordinator_.weights(closing.base).value();
  averaging_ = true;
  lock.unlock();
  rounds::Aggregated written{base.digest, base.bytes};
  try {
    if (computes) {
      repeat_weights(directory_.weights(closing.base), closing.version);
    } else {
      written = rounds::aggregate(step_files(closing), closing.rule, closing.step);
    }
  } catch (...) {
    back();
    throw;
  }
  back();
  coordinator_.close(closing, written.digest, written.bytes, written.left_out);
  trouble_.clear();
  openings_.notify_all();
  log("job " + std::to_string(closing.job) + ": round " + std::to_string(closing.round) +
      " closed with " + count_of(closing.results.size(), "result") + "; weights " +
      std::to_string(closing.version));
  prune();
  if (const int bits = closing.step.bits; bits > 0 && closing.round > kBitsOfKeptSteps / bits) {
    std::error_code ignored;
    std::filesystem::remove(directory_.step(closing.version - kBitsOfKeptSteps / bits), ignored);
  }
}

rounds::StepFiles Service::step_files(const rounds::Closing& closing) const {
  rounds::StepFiles files;
  files.base = directory_.weights(closing.base);
  for (const auto& result : closing.results) {
    files.results.push_back(directory_.result(result.task, result.digest));
  }
  files.next = directory_.weights(closing.version);
  if (closing.round > 1) files.memory = directory_.memory(closing.base);
  files.next_memory = directory_.memory(closing.version);
  files.step = directory_.step(closing.version);
  return files;
}

}  // namespace frag::aggregator
