// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/progress.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <string_view>
#include <utility>

#include "libfrag/base/progress_log.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"

namespace frag {
namespace {

constexpr int kBarWidth = 24;

std::atomic<bool> g_hidden = false;
std::atomic<std::chrono::milliseconds> g_log_pause{};

// Not through stderr, which programs keep free of terminal commands (libfrag/cli/safe_output.h).
void show(std::string_view text) {
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, text.data(), text.size());
}

}  // namespace

void log_progress(std::chrono::milliseconds pause) {
  g_log_pause = pause;
}

Progress::Progress(std::string what, std::uint64_t total, std::string unit)
    : what_(std::move(what)),
      total_(total),
      unit_(std::move(unit)),
      shown_(!g_hidden && ::isatty(STDERR_FILENO) == 1),
      start_(Clock::now()) {}

Progress::~Progress() {
  if (shown_) show("\r\033[K");
}

void Progress::hide_all() {
  g_hidden = true;
}

void Progress::add(std::uint64_t count) {
  const std::chrono::milliseconds pause = g_log_pause;
  if (!shown_ && (g_hidden || pause.count() == 0)) return;
  const std::lock_guard lock(mutex_);
  done_ += count;
  const auto now = Clock::now();
  if (!shown_ && now - std::max(drawn_, start_) < pause) return;
  if (shown_ && now - drawn_ < std::chrono::milliseconds(100) && done_ != total_) return;
  drawn_ = now;
  draw(now);
}

void Progress::say(std::string words) {
  const std::lock_guard lock(mutex_);
  words_ = std::move(words);
}

void Progress::draw(Clock::time_point now) {
  const double elapsed = std::chrono::duration<double>(now - start_).count();
  const double rate = elapsed > 0 ? static_cast<double>(done_) / elapsed : 0;
  std::string line = what_ + " ";
  if (total_ > 0) {
    const double share = std::min(1.0, static_cast<double>(done_) / static_cast<double>(total_));
    const auto filled = static_cast<std::size_t>(share * kBarWidth);
    if (shown_)
      line += "[" + std::string(filled, '#') + std::string(kBarWidth - filled, '.') + "] ";
    line += format_count(done_) + "/" + format_count(total_) + " " + unit_;
    // The first items include the start-up cost, so no rate is shown yet.
    if (rate > 0 && elapsed >= 2)
      line += ", " + format_seconds(static_cast<double>(total_ - std::min(done_, total_)) / rate) +
              " left";
  } else {
    line += format_count(done_) + " " + unit_;
  }
  line += ", " + format_fixed(rate, 1) + "/s";
  if (!words_.empty()) line += ", " + words_;
  line = one_line(line, line.size());
  show(shown_ ? "\r" + line + "\033[K" : line + "\n");
}

}  // namespace frag
