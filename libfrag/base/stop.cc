// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/stop.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdint>

#include "frag/stop.h"
#include "libfrag/base/error.h"

namespace frag {
namespace {

std::atomic<bool> g_stop{false};
int g_event = -1;

void on_signal(int signal) {
  const int saved = errno;
  g_stop.store(true);
  const std::uint64_t one = 1;
  [[maybe_unused]] const auto written = ::write(g_event, &one, sizeof one);
  // A terminal that closes sends SIGHUP twice, through its shell and through the kernel.
  if (signal != SIGHUP) std::signal(signal, SIG_DFL);
  errno = saved;
}

}  // namespace

void install_stop_handler() {
  if (g_event < 0) g_event = ::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  struct sigaction action {};
  action.sa_handler = on_signal;
  ::sigaction(SIGINT, &action, nullptr);
  ::sigaction(SIGTERM, &action, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
}

void request_stop() {
  g_stop.store(true);
}

void withdraw_stop() {
  g_stop.store(false);
}

bool stop_requested() {
  return g_stop.load();
}

bool wait_for_stop(std::chrono::milliseconds limit) {
  // The event is never read, so that every later call returns at once too.
  pollfd event{g_event, POLLIN, 0};
  // Without the handlers there is no event, and request_stop() must still end the wait soon.
  const auto slice = g_event < 0 ? std::chrono::milliseconds(50) : limit;
  for (auto left = limit; left.count() > 0 && !stop_requested(); left -= slice)
    ::poll(&event, 1, static_cast<int>(std::min(left, slice).count()));
  return stop_requested();
}

void throw_if_stopped() {
  if (stop_requested()) throw Error(Errc::interrupted, "stopped by a signal");
}

}  // namespace frag
