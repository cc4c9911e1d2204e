// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/data_parallel/rank_watch.h"

#include <cstdlib>
#include <future>

#include "libfrag/base/error.h"
#include "libfrag/base/events.h"

namespace frag::trainer {
namespace {

constexpr std::chrono::milliseconds kBeat{500};
// Ranks that load or save for long still beat, so silence means that a process is gone or stopped.
constexpr std::chrono::seconds kLongestSilence{20};
constexpr std::chrono::seconds kAfterFailure{3};
// Added to the beats of a lost rank, which tells all other ranks about it.
constexpr std::int64_t kLost = -(std::int64_t{1} << 40);

std::string beat_of(int rank) {
  return "beat/" + std::to_string(rank);
}

}  // namespace

RankWatch::RankWatch(Store store, const RankPlace& place, std::vector<std::string> names,
                     std::string advice)
    : store_(std::move(store)),
      place_(place),
      names_(std::move(names)),
      advice_(std::move(advice)),
      beats_(names_.size()),
      heard_(names_.size(), Clock::now()),
      thread_([this] { run(); }) {}

RankWatch::~RankWatch() {
  {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void RankWatch::find_lost_rank() {
  has_failed_ = true;
  std::this_thread::sleep_for(2 * kAfterFailure);
}

void RankWatch::run() {
  std::unique_lock lock(mutex_);
  while (!wake_.wait_for(lock, kBeat, [this] { return over_; })) {
    // The store is in the process of rank 0. If that is stopped, a request never returns.
    std::future<void> looked = std::async(std::launch::async, [this] { look(); });
    if (looked.wait_for(kLongestSilence) == std::future_status::timeout) end_because_of(0);
    try {
      looked.get();
    } catch (const std::exception&) {
      end_because_of(0);
    }
  }
}

void RankWatch::look() {
  store_->add(beat_of(place_.rank), 1);
  const auto now = Clock::now();
  const auto limit = has_failed_ ? kAfterFailure : kLongestSilence;
  for (int rank = 0; rank < place_.ranks; ++rank) {
    const auto i = static_cast<std::size_t>(rank);
    const std::int64_t beats = rank == place_.rank ? beats_[i] + 1 : store_->add(beat_of(rank), 0);
    if (beats != std::exchange(beats_[i], beats)) heard_[i] = now;
    if (beats >= 0 && now - heard_[i] <= limit) continue;
    if (beats >= 0) store_->add(beat_of(rank), kLost);
    // Without the store, the others would blame rank 0, so it gives them time to read this.
    if (place_.rank == 0) std::this_thread::sleep_for(3 * kBeat);
    end_because_of(rank);
  }
}

void RankWatch::end_because_of(int rank) const {
  tell({.kind = Event::Kind::error,
        .text = "rank " + std::to_string(rank) + " (" + names_[static_cast<std::size_t>(rank)] +
                ") ended or does not answer" + (advice_.empty() ? "" : ". To resume:\n  ") +
                advice_,
        .code = Errc::unavailable});
  std::_Exit(exit_status(Errc::unavailable));
}

}  // namespace frag::trainer
