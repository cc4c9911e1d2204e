// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/heartbeat.h"
#include "libfrag/base/stop.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace frag::trainer {

Heartbeat::Heartbeat(HeartbeatOptions options)
    : options_(std::move(options)), thread_([this] { run(); }) {}

Heartbeat::~Heartbeat() {
  {
    const std::lock_guard lock(mutex_);
    stop_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void Heartbeat::expect_wanted() const {
  if (!wanted()) throw GivenUp{why_};
}

void Heartbeat::tell_trouble(const std::string& trouble) const {
  const std::lock_guard lock(mutex_);
  trouble_ = trouble;
  beats_with_progress_ = 0;
}

void Heartbeat::run() {
  AggregatorLink link(options_.url, options_.token);
  link.end_if([this] { return stop_ || stop_requested(); });
  const std::chrono::duration<double> period(
      std::max(0.05, options_.beat_s > 0 ? options_.beat_s : options_.lease_s / 3.0));
  std::unique_lock lock(mutex_);
  std::optional<std::int64_t> done;
  while (!wake_.wait_for(lock, period, [this] { return stop_.load(); })) {
    rounds::Beat said = options_.progress();
    beats_with_progress_ =
        std::exchange(done, said.done) != said.done ? beats_with_progress_ + 1 : 0;
    if (beats_with_progress_ >= 2) trouble_.clear();
    said.trouble = trouble_;
    lock.unlock();
    if (!beat(link, said)) return;
    lock.lock();
  }
}

bool Heartbeat::beat(AggregatorLink& link, const rounds::Beat& said) {
  try {
    return link.heartbeat(options_.path, said) || !look_at_job();
  } catch (const Error& error) {
    // Other errors: retry at the next beat. The worker's own requests report a lasting problem.
    return error.code() != Errc::not_found;
  }
}

bool Heartbeat::look_at_job() {
  try {
    AggregatorLink link(options_.url, options_.join_token);
    link.end_if([this] { return stop_ || stop_requested(); });
    why_ = options_.why_over(link.brief(options_.job));
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) return false;  // not known yet
    why_ = "the job was removed";
  }
  if (!why_.empty()) over_.store(true);
  return !why_.empty();
}

}  // namespace frag::trainer
