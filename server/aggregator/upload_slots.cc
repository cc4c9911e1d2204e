// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/upload_slots.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "libfrag/http/message.h"

namespace frag::aggregator {

namespace {

// Time for a cut upload to end and to save its part.
constexpr std::chrono::seconds kCutTimeout{1};
// How long an upload waits for a slot while others keep ending, and while none does. Clients give
// up a silent connection after 30 s.
constexpr std::chrono::seconds kLongestQueueing{20}, kLongestStandstill{3};

}  // namespace

std::unique_ptr<UploadSlots::Slot> UploadSlots::enter(const std::string& name,
                                                      std::function<void()> cut) {
  // Frees space: a new result is worth more than the kept parts of broken uploads.
  if (!disk_.trouble().empty()) {
    const std::lock_guard lock(mutex_);
    while (!parts_.empty()) remove(parts_.begin());
  }
  disk_.require();
  std::unique_lock lock(mutex_);
  cut_sender_of(name);
  if (receives(name)) ended_.wait_for(lock, kCutTimeout, [&] { return !receives(name); });
  if (!await_turn(lock)) {
    throw http::try_later(
        std::to_string(senders_.size()) + " uploads are in progress, the maximum; try again later",
        2);
  }
  senders_.push_back({name, std::move(cut), Clock::now()});
  return std::make_unique<Slot>(*this, std::prev(senders_.end()));
}

// Uploads that are being checked end within moments, and a refused result might be late next time.
bool UploadSlots::await_turn(std::unique_lock<std::mutex>& lock) {
  if (!is_full() && queue_.empty()) return true;
  const bool will_free =
      (is_full() && cut_slowest()) || std::ranges::any_of(senders_, &Sender::complete);
  if (!will_free && queue_.empty()) return false;
  const auto own = queue_.emplace(queue_.end());
  const Clock::time_point began = Clock::now();
  const auto until = [&] {
    return std::min(began + kLongestQueueing, std::max(began, last_left_) + kLongestStandstill);
  };
  const auto has_turn = [&] { return !is_full() && own == queue_.begin(); };
  while (!has_turn() && Clock::now() < until()) own->wait_until(lock, until());
  const bool is_admitted = has_turn();
  queue_.erase(own);
  if (!queue_.empty()) queue_.front().notify_one();
  return is_admitted;
}

void UploadSlots::Slot::mark_progress() const {
  const std::lock_guard lock(slots_.mutex_);
  sender_->read = Clock::now();
}

void UploadSlots::Slot::mark_complete() const {
  const std::lock_guard lock(slots_.mutex_);
  sender_->complete = true;
}

bool UploadSlots::Slot::was_cut() const {
  const std::lock_guard lock(slots_.mutex_);
  return sender_->was_cut;
}

void UploadSlots::leave(Senders::iterator sender) {
  const std::lock_guard lock(mutex_);
  senders_.erase(sender);
  last_left_ = Clock::now();
  ended_.notify_all();
  if (!queue_.empty()) queue_.front().notify_one();
}

bool UploadSlots::receives(const std::string& name) const {
  return std::any_of(senders_.begin(), senders_.end(),
                     [&](const Sender& one) { return one.name == name && !one.complete; });
}

// Needs the mutex, so that the sender's request still exists.
void UploadSlots::cut(Sender& sender) {
  if (sender.cut) sender.cut();
  sender.was_cut = true;
}

void UploadSlots::cut_sender_of(const std::string& name) {
  for (Sender& one : senders_) {
    if (one.name == name && !one.complete && !one.was_cut) cut(one);
  }
}

// False if no upload is slow.
bool UploadSlots::cut_slowest() {
  const Clock::time_point slow = Clock::now() - limits_.slow_after;
  const auto rank = [](const Sender& one) {
    return one.complete || one.was_cut ? Clock::time_point::max() : one.read;
  };
  const auto slowest =
      std::min_element(senders_.begin(), senders_.end(),
                       [&](const Sender& a, const Sender& b) { return rank(a) < rank(b); });
  if (slowest == senders_.end() || rank(*slowest) > slow) return false;
  cut(*slowest);
  return true;
}

UploadSlots::Part UploadSlots::begin() {
  Part part;
  part.path = directory_.incoming();
  return part;
}

std::uint64_t UploadSlots::kept_bytes(const std::string& name) {
  std::unique_lock lock(mutex_);
  cut_sender_of(name);
  ended_.wait_for(lock, kCutTimeout, [&] { return !receives(name); });
  remove_old();
  const auto found = parts_.find(name);
  return found == parts_.end() ? 0 : found->second.bytes;
}

UploadSlots::Part UploadSlots::resume(const std::string& name, std::uint64_t offset) {
  const std::lock_guard lock(mutex_);
  remove_old();
  const auto found = parts_.find(name);
  const std::uint64_t kept = found == parts_.end() ? 0 : found->second.bytes;
  if (found == parts_.end() || kept != offset) {
    throw http::HttpError(409,
                          "the upload must resume at byte " + std::to_string(kept) +
                              ", not at byte " + std::to_string(offset),
                          {{"Upload-Offset", std::to_string(kept)}});
  }
  Part part = std::move(found->second);
  parts_.erase(found);
  part.is_complete = false;
  return part;
}

void UploadSlots::keep(const std::string& name, Part part) {
  part.last = Clock::now();
  const std::lock_guard lock(mutex_);
  if (const auto before = parts_.find(name); before != parts_.end()) remove(before);
  parts_.emplace(name, std::move(part));
  remove_old();
  while (parts_.size() > limits_.kept) {
    remove(std::min_element(parts_.begin(), parts_.end(), [](const auto& a, const auto& b) {
      return a.second.last < b.second.last;
    }));
  }
}

std::vector<UploadSlots::Part> UploadSlots::take_complete(const std::vector<std::string>& names) {
  const std::lock_guard lock(mutex_);
  const auto is_complete = [this](const std::string& name) {
    return parts_.contains(name) && parts_.at(name).is_complete;
  };
  std::vector<Part> parts;
  if (!std::ranges::all_of(names, is_complete)) return parts;
  for (const std::string& name : names) parts.push_back(std::move(parts_.extract(name).mapped()));
  return parts;
}

void UploadSlots::drop(const std::string& name) {
  const std::lock_guard lock(mutex_);
  if (const auto found = parts_.find(name); found != parts_.end()) remove(found);
}

void UploadSlots::drop_all(const std::string& prefix) {
  const auto is_meant = [&](const Sender& one) { return one.name.starts_with(prefix); };
  std::unique_lock lock(mutex_);
  for (const Sender& one : senders_) {
    if (is_meant(one)) cut_sender_of(one.name);
  }
  ended_.wait_for(lock, kCutTimeout, [&] { return std::ranges::none_of(senders_, is_meant); });
  for (auto part = parts_.lower_bound(prefix);
       part != parts_.end() && part->first.starts_with(prefix);)
    remove(part++);
}

void UploadSlots::remove(Parts::iterator part) {
  ::unlink(part->second.path.c_str());
  parts_.erase(part);
}

void UploadSlots::remove_old() {
  const Clock::time_point oldest = Clock::now() - limits_.kept_for;
  for (auto part = parts_.begin(); part != parts_.end();) {
    const auto next = std::next(part);
    if (part->second.last < oldest) remove(part);
    part = next;
  }
}

}  // namespace frag::aggregator
