// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/relay.h"

#include <algorithm>
#include <atomic>
#include <exception>
#include <optional>
#include <thread>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

using std::chrono::milliseconds;

// A chunk expected to take longer than this gets help from a second connection.
constexpr double kPatientSeconds = 1;
constexpr milliseconds kLook{100};  // how often waiting threads check the clock

double seconds_of(Health::Clock::duration duration) {
  return std::chrono::duration<double>(duration).count();
}

}  // namespace

struct Relay::Chunk {
  std::uint64_t first = 0, end = 0;
  std::vector<EncodedFragment> got;  // at positions first, first + 1, ...
  std::size_t handed_on = 0;         // how many of `got` were delivered
  int workers = 0;
  const Worker* leader = nullptr;    // the others challenge it
  Clock::time_point since;           // when the leader started
  std::uint64_t since_position = 0;  // the position it started at
  Clock::time_point progress;        // when the last fragment arrived
  bool complete = false;

  std::uint64_t position() const { return first + got.size(); }
  void lead(const Worker& worker, Clock::time_point now) {
    leader = &worker;
    since = progress = now;
    since_position = position();
  }
};

struct Relay::Worker {
  Connection connection;
  Health health;
  std::uint64_t fragments = 0;
  std::uint64_t received = 0;  // also those that another had brought before
  double seconds = 0;          // in requests that have ended
  std::shared_ptr<Chunk> chunk;
  Clock::time_point began;                   // its request for `chunk`
  std::optional<std::uint64_t> catch_up_by;  // the position at which it gives up a race
  std::atomic<bool> needless{false};         // the rest of that request
  std::unique_ptr<Provider> provider;        // used by its own thread only
  std::thread thread;
};

Relay::Relay(std::vector<Connection> connections, const RelaySettings& settings)
    : settings_(settings), next_(settings.first), last_delivery_(Clock::now()) {
  for (Connection& connection : connections) {
    workers_.push_back(std::make_unique<Worker>());
    workers_.back()->connection = std::move(connection);
  }
}

Relay::~Relay() {
  stop();
}

void Relay::stop() {
  {
    const std::lock_guard lock(mutex_);
    done_ = true;
  }
  wake_.notify_all();
  for (const auto& worker : workers_) {
    if (worker->thread.joinable()) worker->thread.join();
  }
}

void Relay::run(const std::function<void(std::uint64_t, EncodedFragment)>& deliver) {
  for (const auto& worker : workers_)
    worker->thread = std::thread([this, &worker] { work(*worker); });
  std::uint64_t position = settings_.first;
  std::unique_lock lock(mutex_);
  while (position < settings_.end) {
    if (chunks_.empty() || chunks_.front()->handed_on == chunks_.front()->got.size()) {
      wake_.wait_for(lock, kLook);
      throw_if_stopped();
      if (settings_.cancelled && settings_.cancelled())
        throw Error(Errc::interrupted, "the sample is no longer wanted");
      if (settings_.paused && settings_.paused()) last_delivery_ = Clock::now();
      require_progress();
      continue;
    }
    Chunk& chunk = *chunks_.front();
    std::vector<EncodedFragment> ready(std::make_move_iterator(chunk.got.begin() + chunk.handed_on),
                                       std::make_move_iterator(chunk.got.end()));
    chunk.handed_on = chunk.got.size();
    last_delivery_ = Clock::now();
    if (chunk.position() == chunk.end) {
      chunks_.pop_front();
      wake_.notify_all();
    }
    lock.unlock();
    for (EncodedFragment& fragment : ready) deliver(position++, std::move(fragment));
    lock.lock();
  }
  lock.unlock();
  stop();
}

void Relay::require_progress() const {
  const bool all_unusable = std::all_of(workers_.begin(), workers_.end(), [](const auto& worker) {
    return worker->health.is_unusable() && worker->chunk == nullptr;
  });
  const bool silent = Clock::now() - last_delivery_ > settings_.patience;
  if (!all_unusable && !silent) return;
  std::string message = all_unusable ? "no mirror provides the rest of the sample"
                                     : "no mirror sent anything for " +
                                           std::to_string(settings_.patience.count() / 1000) + " s";
  for (const std::string& note : notes_) message += "\n  " + note;
  throw Error(Errc::unavailable, message);
}

void Relay::work(Worker& worker) {
  std::unique_lock lock(mutex_);
  while (!done_ && !worker.health.dismissed()) {
    const auto now = Clock::now();
    if (now < worker.health.ask_again()) {
      wake_.wait_until(lock, worker.health.ask_again());
      continue;
    }
    const auto chunk = choose(worker, now);
    if (chunk != nullptr) {
      fetch(worker, chunk, lock);
    } else {
      wake_.wait_for(lock, kLook);
    }
  }
}

std::shared_ptr<Relay::Chunk> Relay::choose(const Worker& worker, Clock::time_point now) {
  for (const auto& chunk : chunks_) {
    if (!chunk->complete && chunk->workers == 0) return chunk;
  }
  if (next_ < settings_.end && chunks_.size() < settings_.window) {
    auto chunk = std::make_shared<Chunk>();
    chunk->first = next_;
    next_ = chunk->end = std::min(next_ + settings_.chunk, settings_.end);
    chunks_.push_back(chunk);
    return chunk;
  }
  for (const auto& chunk : chunks_) {
    // A second connection to the same mirror would not help.
    const bool same = std::any_of(workers_.begin(), workers_.end(), [&](const auto& other) {
      return other->chunk == chunk && other->connection.url == worker.connection.url;
    });
    if (!chunk->complete && !same && worth_help(*chunk, worker, now)) return chunk;
  }
  return nullptr;
}

bool Relay::worth_help(const Chunk& chunk, const Worker& worker, Clock::time_point now) const {
  const double elapsed = seconds_of(now - chunk.since);
  if (elapsed < kPatientSeconds / 2) return false;
  const auto came = std::max<std::uint64_t>(chunk.position() - chunk.since_position, 1);
  // Seconds per fragment, theirs and those of a connection to our mirror.
  const double theirs =
      std::max(elapsed / static_cast<double>(came), seconds_of(now - chunk.progress));
  if (theirs * static_cast<double>(chunk.end - chunk.position()) < kPatientSeconds) return false;
  double seconds = 0, received = 0;
  bool is_asked = false;
  for (const auto& one : workers_) {
    if (one->connection.url != worker.connection.url) continue;
    is_asked = is_asked || one->chunk != nullptr;
    seconds += one->seconds + (one->chunk != nullptr ? seconds_of(now - one->began) : 0);
    received += static_cast<double>(one->received);
  }
  return received > 0 ? seconds / received < theirs / 2 : !is_asked;
}

// Called with the lock held, and returns with it held.
void Relay::fetch(Worker& worker, const std::shared_ptr<Chunk>& chunk,
                  std::unique_lock<std::mutex>& lock) {
  const std::uint64_t from = chunk->position();
  worker.began = Clock::now();
  if (++chunk->workers == 1) chunk->lead(worker, worker.began);
  worker.chunk = chunk;
  worker.catch_up_by.reset();
  worker.needless = false;
  lock.unlock();
  std::exception_ptr failure;
  try {
    if (worker.provider == nullptr) {
      worker.provider = worker.connection.connect([this, &worker] {
        if (worker.needless) return true;
        const std::lock_guard guard(mutex_);
        return done_;
      });
    }
    std::uint64_t position = from;
    worker.provider->give(from, chunk->end, [&](EncodedFragment fragment) {
      return accept(worker, *chunk, position++, std::move(fragment));
    });
    if (position < chunk->end && !worker.needless)
      throw Error(Errc::unavailable,
                  "the sample ended early, after " + std::to_string(position) + " fragments");
  } catch (...) {
    failure = std::current_exception();
  }
  // An open connection would go on receiving the rest of its answer.
  if (failure || worker.needless) worker.provider.reset();
  lock.lock();
  worker.seconds += seconds_of(Clock::now() - worker.began);
  worker.chunk.reset();
  --chunk->workers;
  if (failure && !done_) learn(worker, failure);
  wake_.notify_all();
}

bool Relay::accept(Worker& worker, Chunk& chunk, std::uint64_t position, EncodedFragment fragment) {
  const std::lock_guard lock(mutex_);
  if (done_ || worker.needless) return false;
  const auto now = Clock::now();
  ++worker.received;
  if (position < chunk.position()) {
    // One that is twice as fast catches up within twice the lead that it finds.
    if (!worker.catch_up_by) worker.catch_up_by = position + 2 * (chunk.position() - position);
    worker.needless = position > *worker.catch_up_by;
    if (worker.needless) worker.health.outrun(now);
    return !worker.needless;
  }
  const bool overtakes = chunk.leader != &worker;
  if (overtakes) chunk.lead(worker, now);
  chunk.got.push_back(std::move(fragment));
  chunk.progress = now;
  ++worker.fragments;
  worker.health.delivered();
  chunk.complete = chunk.position() == chunk.end;
  for (const auto& other : workers_) {
    if (other->chunk.get() == &chunk && other.get() != &worker && (overtakes || chunk.complete))
      other->needless = true;
  }
  wake_.notify_all();
  return !chunk.complete;
}

// Caller holds the lock.
void Relay::learn(Worker& worker, const std::exception_ptr& failure) {
  const auto now = Clock::now();
  try {
    std::rethrow_exception(failure);
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) return worker.health.outrun(now);
    if (worker.health.learn(error, now)) note(mirror_note(worker.connection.url, error.what()));
  } catch (const std::exception& error) {
    worker.health.dismiss();
    note(mirror_note(worker.connection.url, error.what()));
  }
}

// Repeated notes are recorded once.
void Relay::note(const std::string& text) {
  constexpr std::size_t kMost = 100;
  if (notes_.size() < kMost && std::find(notes_.begin(), notes_.end(), text) == notes_.end())
    notes_.push_back(text);
}

std::vector<std::string> Relay::notes() const {
  const std::lock_guard lock(mutex_);
  return notes_;
}

std::vector<ConnectionReport> Relay::connections() const {
  const std::lock_guard lock(mutex_);
  std::vector<ConnectionReport> reports;
  for (const auto& worker : workers_)
    reports.push_back({worker->connection.url, worker->fragments, worker->health.dismissed()});
  return reports;
}

}  // namespace frag
