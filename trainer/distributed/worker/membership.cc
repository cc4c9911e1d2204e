// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/membership.h"
#include "libfrag/base/events.h"
#include "trainer/distributed/worker/lease_checks.h"

#include <utility>

namespace frag::trainer {
namespace {

constexpr int kGone = 410;

}  // namespace

Membership::Membership(const std::string& url, const std::string& join_token,
                       const std::string& name, std::function<void(const std::string&)> say_line)
    : name_(name),
      join_token_(join_token),
      say_(std::move(say_line)),
      link_(url, join_token),
      retry_(link_.url()) {
  token_ = persist([this] { return link_.join(name_); });
  say("joined " + link_.url());
}

const rounds::ModelWeights& Membership::weights(std::int64_t version, const std::string& digest) {
  if (const std::uint64_t bytes = weights_.changing_bytes();
      bytes > 0 && !digest.empty() && digest != weights_.digest())
    weights_.renew(persist([&] { return link_.beginning_of_weights(version, bytes); }), digest);
  const auto& weights = weights_.get(
      version, [&] { return fetch_weights(version); }, digest);
  check_digest("what " + link_.url() + " sent", version, digest, weights_.digest());
  return weights;
}

std::string Membership::fetch_weights(std::int64_t version) {
  try {
    return persist([&] { return link_.weights(version); });
  } catch (const http::AnswerError& error) {
    if (error.status() != kGone) throw;
    throw GivenUp{error.what()};
  }
}

void Membership::do_or_give_up(const std::function<void()>& work, const std::string& path) {
  try {
    work();
  } catch (const GivenUp& lease) {
    say("lease given up: " + lease.why);
    wait_for_stop(kShortestPoll);  // the aggregator may offer it again
  } catch (...) {
    give_up_lease(path);
    throw;
  }
}

void Membership::give_up_lease(const std::string& path) {
  // After Ctrl-C, the lease is worth less than the user's time: it ends by itself soon.
  link_.end_after(std::chrono::milliseconds(stop_requested() ? 300 : 10'000));
  try {
    link_.give_up(path);
  } catch (const Error& error) {
    say(std::string("cannot give up the lease: ") + error.what());
  }
}

void Membership::say(const std::string& line) const {
  if (say_) return say_(name_ + ": " + line);
  tell_result(name_ + ": " + line);
}

}  // namespace frag::trainer
