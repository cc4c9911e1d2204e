// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/membership.h"
#include "libfrag/base/events.h"

#include <system_error>
#include <utility>

namespace frag::trainer {
namespace {

LeaseFailure failure_of(const std::exception& thrown, const WorkerOptions& options) {
  const auto* error = dynamic_cast<const Error*>(&thrown);
  if (stop_requested() || (error != nullptr && error->code() == Errc::interrupted)) return {};
  const bool is_of_disk = (error != nullptr && error->code() == Errc::io) ||
                          dynamic_cast<const std::system_error*>(&thrown) != nullptr;
  return {reason_to_tell(options, thrown.what()), is_of_disk};
}

}  // namespace

Membership::Membership(WorkerOptions options)
    : options_(std::move(options)),
      link_(options_.aggregator, options_.token),
      retry_(link_.url()) {
  link_.describe(machine_of(options_));
  token_ = persist([this] { return link_.join(options_.name); });
  say("joined " + link_.url());
}

void Membership::do_or_give_up(const std::function<void()>& work, const std::string& path) {
  try {
    work();
  } catch (const GivenUp& lease) {
    say("lease given up: " + lease.why);
    wait_for_stop(kShortestPoll);  // the aggregator may offer it again
  } catch (const std::exception& error) {
    give_up_lease(path, failure_of(error, options_));
    throw;
  } catch (...) {
    give_up_lease(path);
    throw;
  }
}

void Membership::give_up_lease(const std::string& path, const LeaseFailure& failure) {
  // After Ctrl-C, the lease is worth less than the user's time: it ends by itself soon.
  link_.end_after(std::chrono::milliseconds(stop_requested() ? 300 : 10'000));
  try {
    link_.give_up(path, failure);
  } catch (const Error& error) {
    say(std::string("cannot give up the lease: ") + error.what());
  }
}

void Membership::say(const std::string& line) const {
  if (options_.say) return options_.say(options_.name + ": " + line);
  tell_result(options_.name + ": " + line);
}

}  // namespace frag::trainer
