// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/service/leave.h"

#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <ctime>
#include <fstream>
#include <optional>
#include <string_view>
#include <system_error>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

constexpr std::array<std::string_view, 7> kDays{"sun", "mon", "tue", "wed", "thu", "fri", "sat"};

// "7", "7:30" or "07:30", up to 24:00.
std::optional<int> minute_of(const std::string& time) {
  const std::size_t colon = time.find(':');
  const auto hour = parse_integer(time.substr(0, colon));
  const auto minute = parse_integer(colon == std::string::npos ? "0" : time.substr(colon + 1));
  if (!hour || !minute || *hour < 0 || *hour > 24 || *minute < 0 ||
      *minute > (*hour == 24 ? 0 : 59))
    return std::nullopt;
  return static_cast<int>(*hour * 60 + *minute);
}

std::string first_word_of(const std::filesystem::path& file) {
  std::string word;
  std::ifstream(file) >> word;
  return word;
}

}  // namespace

Hours::Hours(const std::string& text) {
  for (const std::string& piece : split_text(text, ',')) {
    const std::string word(trimmed(piece));
    if (const auto* day = std::ranges::find(kDays, word); day != kDays.end()) {
      days_.push_back(static_cast<int>(day - kDays.begin()));
      continue;
    }
    const std::size_t dash = word.find('-');
    const auto from = minute_of(word.substr(0, dash));
    const auto until = minute_of(dash == std::string::npos ? "" : word.substr(dash + 1));
    if (!from || !until || from == until) {
      throw Error(Errc::usage, "--hours has " + in_quotes(word) +
                                   "; write spans and whole days, as in 18:00-07:30,sat,sun");
    }
    spans_.push_back({*from, *until});
  }
}

bool Hours::include(int weekday, int minute_of_day) const {
  if (spans_.empty() && days_.empty()) return true;
  return std::ranges::contains(days_, weekday) ||
         std::ranges::any_of(spans_, [&](const Span& span) {
           const bool has_begun = minute_of_day >= span.from, goes_on = minute_of_day < span.until;
           return span.from < span.until ? has_begun && goes_on : has_begun || goes_on;
         });
}

bool Hours::include_now() const {
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  ::localtime_r(&now, &local);
  return include(local.tm_wday, local.tm_hour * 60 + local.tm_min);
}

// A USB port that feeds a device also calls itself discharging.
bool runs_on_battery(const std::filesystem::path& supplies) {
  std::error_code none;
  bool is_drained = false;
  for (const std::filesystem::path& supply : std::filesystem::directory_iterator(supplies, none)) {
    if (first_word_of(supply / "scope") == "Device") continue;
    const std::string type = first_word_of(supply / "type");
    if (type == "Mains" || type.starts_with("USB") || type == "Wireless") {
      if (parse_integer(first_word_of(supply / "online")).value_or(0) > 0) return false;
    } else if (first_word_of(supply / "status") == "Discharging") {
      is_drained = true;
    }
  }
  return is_drained;
}

std::chrono::seconds time_asleep() {
  timespec awake{}, all{};
  ::clock_gettime(CLOCK_MONOTONIC, &awake);
  ::clock_gettime(CLOCK_BOOTTIME, &all);
  return std::chrono::seconds(all.tv_sec - awake.tv_sec);
}

std::uint64_t own_memory() {
  std::ifstream pages("/proc/self/statm");
  std::uint64_t size = 0, resident = 0, of_files = 0;
  pages >> size >> resident >> of_files;
  return (resident - std::min(resident, of_files)) *
         static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

// Both priorities belong to threads, and new ones inherit them.
void yield_to_others() {
  constexpr int kOneThread = 1, kIdleDisk = 3 << 13;  // as in <linux/ioprio.h>
  for (const auto& task : std::filesystem::directory_iterator("/proc/self/task")) {
    const auto thread =
        static_cast<pid_t>(parse_integer(task.path().filename().string()).value_or(0));
    const sched_param none{};
    if (::sched_setscheduler(thread, SCHED_IDLE, &none) != 0 && errno != ESRCH)
      throw Error(Errc::io, "this system refuses idle priority; give --priority normal");
    ::syscall(SYS_ioprio_set, kOneThread, thread, kIdleDisk);  // not every disk has priorities
  }
}

}  // namespace frag::trainer
