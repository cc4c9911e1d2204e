// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/heartbeat.h"

#include <algorithm>
#include <chrono>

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
}

void Heartbeat::run() {
  AggregatorLink link(options_.url, options_.token);
  const std::chrono::duration<double> period(std::max(0.05, options_.lease_s / 3.0));
  std::unique_lock lock(mutex_);
  while (!wake_.wait_for(lock, period, [this] { return stop_; })) {
    const std::string trouble = trouble_;
    lock.unlock();
    if (!beat(link, trouble)) return;
    lock.lock();
  }
}

bool Heartbeat::beat(AggregatorLink& link, const std::string& trouble) {
  try {
    return link.heartbeat(options_.path, trouble) || !look_at_job();
  } catch (const Error& error) {
    // Other errors: retry at the next beat. The worker's own requests report a lasting problem.
    return error.code() != Errc::not_found;
  }
}

bool Heartbeat::look_at_job() {
  try {
    why_ = options_.why_over(AggregatorLink(options_.url, options_.join_token).brief(options_.job));
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) return false;  // not known yet
    why_ = "the job was removed";
  }
  if (!why_.empty()) over_.store(true);
  return !why_.empty();
}

}  // namespace frag::trainer
