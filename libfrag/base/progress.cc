// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/progress.h"

#include <algorithm>
#include <cmath>
#include <condition_variable>
#include <exception>
#include <utility>
#include <vector>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "libfrag/base/time_left.h"

namespace frag {
namespace {

using ProgressClock = std::chrono::steady_clock;

double seconds_since(ProgressClock::time_point start) {
  return std::chrono::duration<double>(ProgressClock::now() - start).count();
}

// The text is only that of the phase: "embed 30/120 images".
Event event_of_phase(const std::string& what, const Event::Progress& counts) {
  std::string text = what;
  if (!counts.unit.empty()) {
    text += " " + format_count(counts.done) +
            (counts.total > 0 ? "/" + format_count(counts.total) : "") + " " + counts.unit;
  }
  return {.kind = Event::Kind::progress, .text = text, .subject = what, .progress = counts};
}

struct RunState {
  ProgressClock::time_point start = ProgressClock::now();
  TimeLeft time{};
  std::vector<std::pair<const Progress*, Event>> phases{};  // the innermost last
};

std::mutex g_run_mutex;         // guards g_run
std::optional<RunState> g_run;  // while a WholeRun exists

// Calls work(run, now) if there is a run, and returns whether there is.
template <class Work>
bool within_run(const Work& work) {
  const std::lock_guard lock(g_run_mutex);
  if (g_run) work(*g_run, seconds_since(g_run->start));
  return g_run.has_value();
}

Event event_of_run(RunState& run, double now) {
  Event event = run.phases.empty() ? event_of_phase("", {}) : run.phases.back().second;
  Event::Progress& progress = event.progress;
  progress.fraction = run.time.fraction(now);
  if (run.time.knows_pace(now)) progress.seconds_left = run.time.seconds(now);
  const std::string whole = progress.fraction && progress.seconds_left
                                ? format_fixed(std::floor(100 * *progress.fraction), 0) +
                                      " %, about " + rough_seconds(*progress.seconds_left) + " left"
                                : rough_seconds(now) + " so far";
  event.text = event.text.empty() ? whole : whole + ": " + event.text;
  return event;
}

void tell_run_until(const std::stop_token& stop) {
  std::mutex mutex;
  std::condition_variable_any never;
  std::unique_lock lock(mutex);
  while (!never.wait_for(lock, stop, std::chrono::milliseconds(500),
                         [&stop] { return stop.stop_requested(); })) {
    Event event;
    within_run([&](RunState& run, double now) { event = event_of_run(run, now); });
    tell(event);
  }
}

}  // namespace

Progress::Progress(std::string what, std::uint64_t total, std::string unit,
                   std::optional<double> seconds)
    : what_(std::move(what)), total_(total), unit_(std::move(unit)), start_(Clock::now()) {
  within_run([&](RunState& run, double now) {
    run.time.begin(this, what_, seconds, now);
    run.phases.emplace_back(this, event_of_phase(what_, {0, total_, unit_}));
  });
}

Progress::~Progress() {
  const bool is_part = within_run([this](RunState& run, double now) {
    run.time.end(this, now);
    std::erase_if(run.phases, [this](const auto& phase) { return phase.first == this; });
  });
  if (is_part || told_ == Clock::time_point()) return;
  Event last = event_of_phase(what_, {.done = done_, .total = total_, .unit = unit_});
  if (total_ > 0 && done_ >= total_) last.progress.fraction = 1;
  last.progress.has_ended = true;
  tell(last);
}

void Progress::add(std::uint64_t count) {
  const std::lock_guard lock(mutex_);
  done_ += count;
  tell_if_due();
}

void Progress::within(double share) {
  const std::lock_guard lock(mutex_);
  reached_ = std::max(reached_, static_cast<double>(done_) + share);
  tell_if_due();
}

void Progress::say(std::string words) {
  const std::lock_guard lock(mutex_);
  words_ = std::move(words);
  tell_if_due();
}

void Progress::tell_if_due() {
  const Clock::time_point now = Clock::now();
  if (told_ != Clock::time_point() && now - told_ < std::chrono::milliseconds(200)) return;
  told_ = now;
  const double done = std::max(reached_, static_cast<double>(done_));
  const double share = total_ > 0 ? std::min(1.0, done / static_cast<double>(total_)) : 0;
  Event event = event_of_phase(what_, {done_, total_, unit_});
  const bool is_part = within_run([&](RunState& run, double /*now*/) {
    run.time.advance(this, share);
    for (auto& [phase, shown] : run.phases) {
      if (phase == this) shown = event;
    }
  });
  if (is_part) return;
  const double elapsed = seconds_since(start_);
  const std::optional<double> left = seconds_left_by_rate(share, elapsed);
  if (total_ > 0) event.progress.fraction = share;
  event.progress.seconds_left = left;
  if (left) event.text += ", " + format_seconds(*left) + " left";
  if (elapsed > 0) event.text += ", " + format_fixed(done / elapsed, 1) + "/s";
  if (!words_.empty()) event.text += ", " + words_;
  tell(event);
}

WholeRun::WholeRun() : exceptions_(std::uncaught_exceptions()) {
  const std::lock_guard lock(g_run_mutex);
  if (g_run) return;
  teller_ = std::jthread(tell_run_until);
  g_run = RunState();
}

WholeRun::~WholeRun() {
  if (!teller_.joinable()) return;
  teller_.request_stop();
  teller_.join();
  {
    const std::lock_guard lock(g_run_mutex);
    g_run.reset();
  }
  Event last{.kind = Event::Kind::progress, .text = "stopped", .progress = {.has_ended = true}};
  if (std::uncaught_exceptions() == exceptions_) {
    last.text = "100 %";
    last.progress.fraction = 1;
    last.progress.seconds_left = 0;
  }
  tell(last);
}

void expect_phase(const std::string& name, double seconds) {
  within_run([&](RunState& run, double /*now*/) { run.time.expect(name, seconds); });
}

}  // namespace frag
