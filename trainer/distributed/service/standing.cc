// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/service/standing.h"

#include <malloc.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <system_error>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "trainer/distributed/client/given_up.h"
#include "trainer/distributed/service/courtesy.h"

namespace frag::trainer {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::chrono::seconds kLookEvery{1}, kFirstRetry{2}, kLastRetry{60};

// Then another worker gets its task.
constexpr std::chrono::seconds kLongestYielding{30};
constexpr std::chrono::seconds kExcuseEvery{60}, kShortestSleep{3};
constexpr const char* kCrowded = "other programs need the processors";

class Sentry {
 public:
  // `was_crowded` stays true until the processors are free again.
  Sentry(const Standing& standing, bool& was_crowded)
      : standing_(standing), read_(versions()), was_crowded_(was_crowded) {
    if (standing.yielding_threads > 0) courtesy_.emplace(standing.yielding_threads);
  }

  // Why the worker must not compute now; empty if it may.
  std::string objection() {
    if (!standing_.hours.include_now()) return "it is outside --hours";
    if (!standing_.on_battery && runs_on_battery()) return "the machine runs on battery";
    was_crowded_ = was_crowded_ && courtesy_ && courtesy_->is_crowded();
    return was_crowded_ ? kCrowded : "";
  }

  bool has_new_credentials() const { return versions() != read_; }

  void check() {
    if (courtesy_ && !courtesy_->step_aside(kLongestYielding)) {
      was_crowded_ = true;
      throw Interruption{std::string("leaving, since ") + kCrowded};
    }
    if (Steady::now() < next_look_) return;
    next_look_ = Steady::now() + kLookEvery;
    if (const std::string why = objection(); !why.empty())
      throw Interruption{"leaving, since " + why};
    // Its lease is over, and its connections and its GPU may be broken.
    if (time_asleep() - asleep_ >= kShortestSleep)
      throw Interruption{"the machine was suspended; joining again"};
    if (has_new_credentials()) throw Interruption{"a file with tokens has changed; joining again"};
    const std::uint64_t used = own_memory();
    if (standing_.memory == 0 || used <= standing_.memory) return;
    throw Error(Errc::refused, "this worker has taken " + format_bytes(used) +
                                   ", but --memory is " + format_bytes(standing_.memory));
  }

 private:
  std::vector<std::filesystem::file_time_type> versions() const {
    std::vector<std::filesystem::file_time_type> times;
    std::error_code missing;
    times.reserve(standing_.credentials.size());
    for (const auto& file : standing_.credentials)
      times.push_back(std::filesystem::last_write_time(file, missing));
    return times;
  }

  const Standing& standing_;
  const std::vector<std::filesystem::file_time_type> read_;
  const std::chrono::seconds asleep_ = time_asleep();
  bool& was_crowded_;
  std::optional<Courtesy> courtesy_;
  Steady::time_point next_look_;
};

// Until `is_over()` or a signal.
void stay_away(const Standing& standing, const std::string& why, bool is_failure,
               const std::function<bool()>& is_over) {
  ::malloc_trim(0);
  for (Steady::time_point next_excuse{}; !is_over();) {
    if (Steady::now() >= next_excuse) {
      standing.excuse(why, is_failure);
      next_excuse = Steady::now() + kExcuseEvery;
    }
    if (wait_for_stop(kLookEvery)) return;
  }
}

}  // namespace

void stand_by(const Standing& standing, const ServeJob& serve) {
  std::chrono::seconds pause = standing.resumes.value_or(kFirstRetry);
  bool was_crowded = standing.resumes.has_value();
  while (!stop_requested()) {
    Sentry sentry(standing, was_crowded);
    if (const std::string why = sentry.objection(); !why.empty()) {
      standing.refresh(false, pause);
      standing.say("resting while " + why);
      stay_away(standing, why, false, [&] { return sentry.objection() != why; });
      continue;
    }
    const Steady::time_point start = Steady::now();
    bool is_damaged = false;
    try {
      serve([&sentry] { sentry.check(); });
      pause = kFirstRetry;
      ::malloc_trim(0);
    } catch (const Interruption& interruption) {
      standing.say(interruption.why);
    } catch (const std::exception& error) {
      if (stop_requested()) break;
      is_damaged = dynamic_cast<const Error*>(&error) == nullptr &&
                   dynamic_cast<const std::system_error*>(&error) == nullptr;
      if (Steady::now() - start > kLastRetry) pause = kFirstRetry;
      standing.say(std::string(error.what()) + "; trying again in " +
                   std::to_string(pause.count()) + " s");
      const Steady::time_point until =
          Steady::now() + std::exchange(pause, std::min(2 * pause, kLastRetry));
      stay_away(standing, error.what(), true,
                [&] { return Steady::now() >= until || sentry.has_new_credentials(); });
    }
    if (!stop_requested()) standing.refresh(is_damaged, pause);
  }
  standing.say("stopped");
}

}  // namespace frag::trainer
