// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/service/standing.h"

#include <malloc.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::chrono::seconds kLookEvery{1}, kFirstRetry{2}, kLastRetry{60};

// Ends a membership that has no fault. It is no Error, so nothing retries it.
struct Interruption : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Sentry {
 public:
  explicit Sentry(const Standing& standing) : standing_(standing), read_(versions()) {}

  // Why the worker must not compute now; empty if it may.
  std::string objection() const {
    if (!standing_.hours.include_now()) return "it is outside --hours";
    return !standing_.on_battery && runs_on_battery() ? "the machine runs on battery" : "";
  }

  bool has_new_credentials() const { return versions() != read_; }

  void check() {
    if (Steady::now() < next_look_) return;
    next_look_ = Steady::now() + kLookEvery;
    if (const std::string why = objection(); !why.empty())
      throw Interruption("leaving, since " + why);
    if (has_new_credentials()) throw Interruption("a file with tokens has changed; joining again");
    const std::uint64_t used = own_memory();
    if (standing_.memory == 0 || used <= standing_.memory) return;
    throw std::runtime_error("this worker has taken " + format_bytes(used) + ", but --memory is " +
                             format_bytes(standing_.memory));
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
  Steady::time_point next_look_;
};

// Until `is_over()` or a signal.
void idle_until(const std::function<bool()>& is_over) {
  ::malloc_trim(0);
  while (!is_over() && !wait_for_stop(kLookEvery)) {
  }
}

}  // namespace

void stand_by(const Standing& standing, const ServeJob& serve) {
  std::chrono::seconds pause = kFirstRetry;
  while (!stop_requested()) {
    Sentry sentry(standing);
    if (const std::string why = sentry.objection(); !why.empty()) {
      standing.say("resting while " + why);
      idle_until([&] { return sentry.objection().empty(); });
      continue;
    }
    const Steady::time_point start = Steady::now();
    try {
      serve([&sentry] { sentry.check(); });
      pause = kFirstRetry;
      ::malloc_trim(0);
    } catch (const Interruption& why) {
      standing.say(why.what());
    } catch (const std::exception& error) {
      if (stop_requested()) break;
      if (Steady::now() - start > kLastRetry) pause = kFirstRetry;
      standing.say(std::string(error.what()) + "; trying again in " +
                   std::to_string(pause.count()) + " s");
      const Steady::time_point until =
          Steady::now() + std::exchange(pause, std::min(2 * pause, kLastRetry));
      idle_until([&] { return Steady::now() >= until || sentry.has_new_credentials(); });
    }
  }
  standing.say("stopped");
}

}  // namespace frag::trainer
