// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/energy.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <ctime>
#include <fstream>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr double kMostWatts = 1000;  // of one zone

struct EnergyZone {
  fs::path counter;
  std::int64_t range = 0;  // microjoules; then the counter starts again
  std::int64_t last = 0;
};

// Not read_file(), because every file of sysfs claims to have 4,096 bytes.
std::string word_in(const fs::path& path) {
  std::string word;
  std::ifstream(path) >> word;
  return word;
}

// Zones of whole processors contain those of their cores; memory is counted apart. The zones of
// intel-rapl-mmio count the same processors again.
bool counts(const fs::path& zone) {
  if (!zone.filename().string().starts_with("intel-rapl:")) return false;
  const std::string name = word_in(zone / "name");
  return name.starts_with("package-") || name == "dram";
}

// Unlike steady_clock, it continues while the machine sleeps, which may reset the counters.
double seconds_since_boot() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

// The least seconds in which a counter goes through its range.
double shortest_lap(const std::vector<EnergyZone>& zones) {
  return static_cast<double>(std::ranges::min(zones, {}, &EnergyZone::range).range) / 1e6 /
         kMostWatts;
}

}  // namespace

class EnergyMeter::Counters {
 public:
  Counters(std::vector<EnergyZone> zones, std::function<double()> clock)
      : zones_(std::move(zones)),
        clock_(std::move(clock)),
        lap_(shortest_lap(zones_)),
        looked_(clock_()),
        thread_([this] { run(); }) {}

  ~Counters() {
    {
      const std::lock_guard lock(mutex_);
      over_ = true;
    }
    wake_.notify_all();
    thread_.join();
  }

  std::optional<double> take() {
    const std::lock_guard lock(mutex_);
    const std::string unreadable = look();
    if (gap_.empty()) gap_ = unreadable;
    const double joules = static_cast<double>(std::exchange(microjoules_, 0)) / 1e6;
    const bool was_known = std::exchange(known_, gap_.empty());
    if (known_) return joules;
    if (was_known) tell_status("some energy is not measured: " + gap_);
    gap_ = unreadable;  // what that counter has counted so far must not go to the next call
    return std::nullopt;
  }

 private:
  void run() {
    const std::chrono::duration<double> pause(std::clamp(lap_ / 10, 0.01, 5.0));
    std::unique_lock lock(mutex_);
    while (!wake_.wait_for(lock, pause, [this] { return over_; })) look();
  }

  // Adds what was counted since the last look. Returns which counter cannot be read, if any.
  std::string look() {
    constexpr double kShortestRealLap = 60;
    const double now = clock_();
    if (now - looked_ > std::max(lap_, kShortestRealLap))
      gap_ = "the counters were not read for " + format_seconds(now - looked_) +
             " and may have started again";
    std::string unreadable;
    for (EnergyZone& zone : zones_) {
      const auto count = parse_integer(word_in(zone.counter));
      if (!count) {
        unreadable = zone.counter.string() + " cannot be read";
        continue;
      }
      microjoules_ += *count - zone.last + (*count < zone.last ? zone.range : 0);
      zone.last = *count;
    }
    if (unreadable.empty()) looked_ = now;
    return unreadable;
  }

  std::mutex mutex_;  // guards everything below
  std::vector<EnergyZone> zones_;
  const std::function<double()> clock_;
  const double lap_;
  double looked_;                 // when all counters were last read
  std::int64_t microjoules_ = 0;  // since the last take()
  std::string gap_;               // why that sum is incomplete
  bool known_ = true;             // whether the last take() had a result
  bool over_ = false;
  std::condition_variable wake_;
  std::thread thread_;
};

EnergyMeter::EnergyMeter(const fs::path& folder, std::function<double()> clock) {
  std::vector<EnergyZone> zones;
  std::error_code absent;
  for (const auto& entry : fs::directory_iterator(folder, absent)) {
    const fs::path& zone = entry.path();
    if (!counts(zone)) continue;
    const fs::path counter = zone / "energy_uj";
    if (!may_read(counter)) {
      problem_ = "only root may read " + counter.string() + "; root can allow it with chmod a+r";
      return;
    }
    const auto range = parse_integer(word_in(zone / "max_energy_range_uj"));
    const auto count = parse_integer(word_in(counter));
    if (!range || *range <= 0 || !count) {
      problem_ = zone.string() + " has no numbers in energy_uj and max_energy_range_uj";
      return;
    }
    zones.push_back({counter, *range, *count});
  }
  if (zones.empty()) {
    problem_ = "this machine does not count it (no zones in " + folder.string() + ")";
    return;
  }
  if (!clock) clock = seconds_since_boot;
  counters_ = std::make_unique<Counters>(std::move(zones), std::move(clock));
}

EnergyMeter::~EnergyMeter() = default;

std::optional<double> EnergyMeter::take() {
  return counters_ ? counters_->take() : std::nullopt;
}

}  // namespace frag
