// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/roster.h"

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/unicode.h"

namespace frag::rounds {
namespace {

constexpr std::size_t kBytesOfDescription = 120;

}  // namespace

Roster::Entry& Roster::entry_of(const std::string& name, Millis now) {
  if (entries_.size() >= Membership::kMostWorkers && !entries_.contains(name)) {
    entries_.erase(
        std::ranges::min_element(entries_, {}, [](const auto& one) { return one.second.changed; }));
  }
  Entry& entry = entries_[name];
  entry.changed = now;
  return entry;
}

void Roster::describe(const std::string& name, const Machine& machine, Millis now) {
  Machine& known = entry_of(name, now).machine;
  if (!machine.system.empty()) known.system = one_line(machine.system, kBytesOfDescription);
  if (!machine.device.empty()) known.device = one_line(machine.device, kBytesOfDescription);
}

void Roster::note_absence(const std::string& name, Absence absence, Millis now) {
  check_worker_name(name);
  Entry& entry = entry_of(name, now);
  absence.why = one_line(absence.why, kBytesOfReason);
  entry.absence = std::move(absence);
  entry.absent = now;
}

void Roster::note_speed(const std::string& name, double speed, Millis now) {
  entry_of(name, now).speed = speed;
}

void Roster::note_phase(const std::string& name, const std::string& phase, Millis now) {
  entry_of(name, now).activity.phase = phase;
}

void Roster::note_spent(const std::string& name, std::int64_t job, const Spent& spent, Millis now) {
  Entry& entry = entry_of(name, now);
  entry.activity.spent = spent;
  entry.spent_on = job;
}

void Roster::note_link(const std::string& name, const Link& link, Millis now) {
  Entry& entry = entry_of(name, now);
  const std::optional<Link> before = std::exchange(entry.activity.link, link);
  if (!before || to_json(*before) != to_json(link)) entry.told_link = now;
}

Activity Roster::activity_of(const std::string& name, bool has_task, std::int64_t job) const {
  const auto found = entries_.find(name);
  if (found == entries_.end()) return {};
  Activity activity = found->second.activity;
  if (!has_task) activity.phase.clear();
  if (job != 0 && job != found->second.spent_on) activity.spent.reset();
  return activity;
}

bool Roster::knows_link(const std::string& name, Millis now) const {
  constexpr Millis kLinkLasts = 3'600'000;
  const auto found = entries_.find(name);
  return found != entries_.end() && found->second.activity.link &&
         now - found->second.told_link < kLinkLasts;
}

bool Roster::rests(const WorkerRecord& worker, Millis now) const {
  const auto found = entries_.find(worker.name);
  if (found == entries_.end()) return false;
  const Entry& entry = found->second;
  return entry.absence && !entry.absence->is_failure && now - entry.absent < kAbsenceLasts &&
         entry.absent >= membership_.last_heard(worker.id).value_or(0);
}

std::vector<GridWorker> Roster::list(
    Millis now, const std::function<void(const WorkerRecord&, GridWorker&)>& at_work) const {
  std::set<std::string> names;
  for (const auto& [name, id] : state_.worker_by_name) {
    if (membership_.has_called(id)) names.insert(name);
  }
  for (const auto& [name, entry] : entries_) names.insert(name);
  std::vector<GridWorker> workers;
  const Entry unknown;
  for (const std::string& name : names) {
    const auto found = entries_.find(name);
    const Entry& entry = found == entries_.end() ? unknown : found->second;
    const WorkerRecord* record = membership_.named(name);
    const Millis heard = record == nullptr ? 0 : membership_.last_heard(record->id).value_or(0);
    const Millis silence = now - std::max(heard, entry.absent);
    if (silence > kListedFor) continue;
    GridWorker worker{.name = name,
                      .state = "gone",
                      .machine = entry.machine,
                      .speed = entry.speed,
                      .heard = static_cast<double>(std::max<Millis>(0, silence)) / 1000,
                      .activity = activity_of(name, false)};
    if (entry.absence && entry.absent >= heard) {
      if (silence < kAbsenceLasts) worker.state = entry.absence->is_failure ? "failing" : "resting";
      worker.reason = entry.absence->why;
    } else if (record != nullptr && membership_.is_here(record->id, now)) {
      at_work(*record, worker);
    }
    workers.push_back(std::move(worker));
  }
  return workers;
}

}  // namespace frag::rounds
