// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/service/courtesy.h"

#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>

#include "libfrag/base/processors.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

// The kernel counts in steps of 10 ms, so a shorter look would be too coarse.
constexpr std::chrono::milliseconds kLoadWindow{200};
constexpr double kSecondsBetweenProbes = 2;
// Of a processor. With less, the worker only waits for a task, or already gets no time.
constexpr double kLeastOwnLoad = 0.1;

double seconds_on(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

double load_of_others(const ProcessorTimes& first, const ProcessorTimes& last) {
  return ((last.busy - first.busy) - (last.own - first.own)) / (last.wall - first.wall);
}

}  // namespace

double busy_seconds(std::string_view stat, const std::vector<int>& processors) {
  std::istringstream lines{std::string(stat)};
  double ticks = 0;
  for (std::string line; std::getline(lines, line) && line.starts_with("cpu");) {
    std::istringstream words(line);
    std::string name;
    double user = 0, nice = 0, system = 0;
    words >> name >> user >> nice >> system;
    const auto number = parse_integer(name.substr(3));
    if (number && std::ranges::contains(processors, *number)) ticks += user + nice + system;
  }
  return ticks / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

Surroundings Surroundings::of_this_process() {
  const std::vector<int> processors = allowed_processors();
  const auto times = [processors] {
    std::ostringstream stat;
    stat << std::ifstream("/proc/stat").rdbuf();
    return ProcessorTimes{seconds_on(CLOCK_MONOTONIC), busy_seconds(stat.str(), processors),
                          seconds_on(CLOCK_PROCESS_CPUTIME_ID)};
  };
  return {static_cast<int>(processors.size()), times,
          [](std::chrono::milliseconds time) { return wait_for_stop(time); }};
}

Courtesy::Courtesy(int threads, Surroundings surroundings)
    : surroundings_(std::move(surroundings)),
      allowed_(std::max(
          {0.5, surroundings_.processors / 4.0, surroundings_.processors - threads + 0.5})),
      last_(surroundings_.times()) {}

bool Courtesy::is_crowded() {
  const ProcessorTimes before = surroundings_.times();
  if (surroundings_.sleep(kLoadWindow)) return false;
  last_ = surroundings_.times();
  return load_of_others(before, last_) > allowed_;
}

bool Courtesy::step_aside(std::chrono::seconds patience) {
  const ProcessorTimes now = surroundings_.times();
  const double seconds = now.wall - last_.wall;
  if (seconds < std::chrono::duration<double>(kLoadWindow).count()) return true;
  const ProcessorTimes before = std::exchange(last_, now);
  // While the worker computes, others get as little as half of what they want. Only a pause shows
  // how much that is.
  if (now.own - before.own < kLeastOwnLoad * seconds ||
      load_of_others(before, now) < allowed_ / 2 || now.wall < next_probe_)
    return true;
  if (!is_crowded()) {
    next_probe_ = last_.wall + kSecondsBetweenProbes;
    return true;
  }
  while (is_crowded()) {
    if (last_.wall - now.wall > static_cast<double>(patience.count())) return false;
  }
  return true;
}

}  // namespace frag::trainer
