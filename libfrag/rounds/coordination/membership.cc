// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/membership.h"

#include <algorithm>
#include <ranges>
#include <utility>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/rounds/millis.h"

namespace frag::rounds {
namespace {

constexpr std::size_t kNameLimit = 200;
constexpr std::size_t kTokenBytes = 32;
constexpr Millis kSearchPause = 5'000;
constexpr double kHereSeconds = 30;  // for a worker that has no job yet

}  // namespace

void check_worker_name(const std::string& name) {
  const bool printable = std::none_of(name.begin(), name.end(), [](char c) {
    return static_cast<unsigned char>(c) < 0x20 || c == 0x7f;
  });
  if (name.empty() || name.size() > kNameLimit || !printable) {
    throw Error(Errc::bad_input,
                "a worker's name must have 1 to 200 bytes and no control characters");
  }
}

void Membership::restart(Millis now) {
  for (const auto& [id, worker] : state_.workers) {
    hear(id, 0, now);
    heard_[id].is_assumed = true;
  }
}

void Membership::forget(std::int64_t worker) {
  heard_.erase(worker);
  abilities_.erase(worker);
  resting_.erase(worker);
}

// Numbers of workers are not used again, so the newest record stays.
void Membership::make_room(Change& change) const {
  if (state_.workers.size() < kUsualWorkers) return;
  if (state_.workers.size() < kMostWorkers && change.now < next_search_) return;
  const JobRecord* job = state_.unfinished_job();
  WorkerIds needed{state_.workers.rbegin()->first};
  for (const auto& [id, task] : state_.tasks) needed.insert(task.worker);
  for (const auto& [key, member] : state_.members) {
    const bool has_worked = member.taken > 0 || member.late > 0;
    if (job != nullptr && key.first == job->id && has_worked) needed.insert(member.worker);
  }
  std::vector<std::pair<Millis, std::int64_t>> silent;
  for (const auto& [id, worker] : state_.workers) {
    if (!needed.contains(id) && !is_here(id, change.now))
      silent.emplace_back(last_heard(id).value_or(0), id);
  }
  if (silent.empty()) next_search_ = change.now + kSearchPause;
  std::sort(silent.begin(), silent.end());
  silent.resize(std::min(silent.size(), state_.workers.size() - kUsualWorkers + 1));
  for (const auto& [heard, id] : silent) change.batch.forgotten.push_back(id);
  if (state_.workers.size() - silent.size() < kMostWorkers) return;
  throw Error(Errc::refused, "this aggregator already has " + std::to_string(kMostWorkers) +
                                 " workers, its limit; stop some of them");
}

Joined Membership::join(Change& change, const std::string& name,
                        const std::string& joined_by) const {
  check_worker_name(name);
  WorkerRecord worker;
  worker.name = name;
  worker.joined_by = joined_by;
  if (const WorkerRecord* before = named(name)) {
    worker.id = before->id;
  } else {
    make_room(change);
    worker.id = state_.workers.empty() ? 1 : state_.workers.rbegin()->first + 1;
  }
  Joined joined{worker.id, random_hex(kTokenBytes)};
  worker.token_sha256 = sha256_hex(joined.token);
  change.batch.workers.push_back(worker);
  const JobRecord* job = state_.unfinished_job();
  change.tell(job == nullptr ? 0 : job->id, 0, "joined", name);
  return joined;
}

void Membership::enter(Change& change, std::int64_t worker, std::int64_t job) const {
  change.batch.workers.push_back(state_.workers.at(worker));
  change.batch.workers.back().job = job;
  change.batch.members.push_back(state_.member(job, worker));
}

bool Membership::is_free(std::int64_t worker, Millis now) const {
  const std::int64_t id = state_.workers.at(worker).job;
  if (id == 0) return true;
  const JobRecord& job = state_.jobs.at(id);
  if (!job.spec.continued || job.state != JobState::finished) return false;
  if (job.removed) {
    return std::any_of(state_.jobs.upper_bound(id), state_.jobs.end(), [&](const auto& later) {
      return later.second.owner == job.owner && later.second.state != JobState::finished;
    });
  }
  if (job.stopped) return false;
  return now < std::prev(state_.rounds.lower_bound({id + 1, 0}))->second.closed + kSequelWait;
}

const WorkerRecord* Membership::named(const std::string& name) const {
  const auto found = state_.worker_by_name.find(name);
  return found == state_.worker_by_name.end() ? nullptr : &state_.workers.at(found->second);
}

std::optional<std::int64_t> Membership::worker_of(const std::string& token) const {
  // Comparing digests instead of tokens prevents timing attacks.
  const auto found = state_.worker_by_token.find(sha256_hex(token));
  return found == state_.worker_by_token.end() ? std::nullopt : std::optional(found->second);
}

void Membership::hear(std::int64_t worker, Millis wait, Millis now) {
  const auto job = state_.jobs.find(state_.workers.at(worker).job);
  const double lease = job == state_.jobs.end() ? kHereSeconds : job->second.spec.lease_s;
  heard_[worker] = {now, now + wait, now + wait + millis(lease)};
}

bool Membership::is_here(std::int64_t worker, Millis now) const {
  const auto heard = heard_.find(worker);
  return heard != heard_.end() && heard->second.until > now;
}

bool Membership::has_called_since(std::int64_t worker, Millis when) const {
  const auto heard = heard_.find(worker);
  return heard != heard_.end() && heard->second.end_of_wait >= when;
}

std::vector<std::int64_t> Membership::newly_gone(std::int64_t job, Millis now) const {
  std::vector<std::int64_t> gone;
  for (const auto& [worker, heard] : heard_) {
    if (heard.until <= now && !heard.is_noted_as_gone && !heard.is_assumed &&
        state_.workers.at(worker).job == job)
      gone.push_back(worker);
  }
  return gone;
}

const Abilities* Membership::abilities_of(std::int64_t worker) const {
  const auto found = abilities_.find(worker);
  return found == abilities_.end() ? nullptr : &found->second;
}

std::int64_t Membership::able(const Abilities& needed, Millis now) const {
  return std::ranges::count_if(abilities_, [&](const auto& entry) {
    const auto has = [&](const auto& one) { return std::ranges::count(entry.second, one) > 0; };
    return is_here(entry.first, now) && std::ranges::all_of(needed, has);
  });
}

std::int64_t Membership::trainers(Millis now) const {
  return std::ranges::count_if(abilities_ | std::views::keys, [&](std::int64_t worker) {
    return is_here(worker, now) &&
           (is_free(worker, now) ||
            state_.jobs.at(state_.workers.at(worker).job).state != JobState::finished);
  });
}

IsHere Membership::here(Millis now) const {
  return [this, now](std::int64_t worker) { return is_here(worker, now); };
}

std::optional<Millis> Membership::last_heard(std::int64_t worker) const {
  const auto heard = heard_.find(worker);
  return heard == heard_.end() ? std::nullopt : std::optional(heard->second.when);
}

bool Membership::has_called(std::int64_t worker) const {
  const auto heard = heard_.find(worker);
  return heard != heard_.end() && !heard->second.is_assumed;
}

bool Membership::end_rests(Millis now) {
  return std::erase_if(resting_, [&](const auto& entry) { return entry.second <= now; }) > 0;
}

std::optional<Millis> Membership::next_end_of_rest() const {
  std::optional<Millis> next;
  for (const auto& [worker, until] : resting_) next = next ? std::min(*next, until) : until;
  return next;
}

}  // namespace frag::rounds
