// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/read_ahead.h"

#include <condition_variable>
#include <deque>
#include <future>
#include <mutex>
#include <utility>

#include "libfrag/base/stop.h"
#include "trainer/data/compute_threads.h"
#include "trainer/data/views.h"

namespace frag::trainer {
namespace {

// Calls that one thread prepares and another makes.
class Handover {
 public:
  using Call = std::function<void()>;

  // An empty call ends them.
  void put(Call call) {
    const std::lock_guard lock(mutex_);
    calls_.push_back(std::move(call));
    changed_.notify_all();
  }

  // Throws if the other thread has given up.
  void wait_until_taken() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return calls_.empty() || abandoned_; });
    if (abandoned_) throw Error(Errc::interrupted, "the images are no longer wanted");
  }

  Call take() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return !calls_.empty(); });
    Call call = std::move(calls_.front());
    calls_.pop_front();
    changed_.notify_all();
    return call;
  }

  void abandon() {
    const std::lock_guard lock(mutex_);
    abandoned_ = true;
    changed_.notify_all();
  }

 private:
  std::mutex mutex_;  // guards everything below
  std::condition_variable changed_;
  std::deque<Call> calls_;
  bool abandoned_ = false;
};

}  // namespace

void read_ahead(const std::vector<std::unique_ptr<PictureSource>>& sources, bool side_by_side,
                const VisitSome& visit, const PictureSource::LeftOut& left_out,
                const std::function<void()>& file_done, const ReadFile& read) {
  Handover handover;
  std::vector<Picture> pictures;
  std::vector<Handover::Call> after_pictures;
  std::int64_t pixels = 0;
  const auto hand_over = [&] {
    if (!pictures.empty())
      handover.put([&visit, some = std::exchange(pictures, {})]() mutable { visit(some); });
    pixels = 0;
    handover.wait_until_taken();
    for (Handover::Call& call : std::exchange(after_pictures, {})) handover.put(std::move(call));
  };
  const auto in_turn = [&](Handover::Call call) {
    pictures.empty() ? handover.put(std::move(call)) : after_pictures.push_back(std::move(call));
  };
  const auto add_picture = [&](const Picture& picture) {
    pictures.push_back(picture);
    pixels += picture.tiling.width() * picture.tiling.height();
    if (!side_by_side || fills_threads(pictures.size(), pixels)) hand_over();
  };
  const auto add_reason = [&](const std::string& name, const Notice& reason) {
    in_turn([&left_out, name, reason] { left_out(name, reason); });
  };
  const auto reading = std::async(std::launch::async, [&] {
    Handover::Call last;
    try {
      for (const auto& source : sources) {
        for (std::size_t i = 0; i < source->size(); ++i) {
          throw_if_stopped();
          if (!read) {
            source->read(i, add_picture, add_reason);
          } else if (Handover::Call instead = read(*source, i, add_picture, add_reason)) {
            hand_over();
            handover.put(std::move(instead));
          }
          in_turn(file_done);
        }
      }
    } catch (...) {
      last = [failure = std::current_exception()] { std::rethrow_exception(failure); };
    }
    hand_over();  // throws only if the caller has given up
    handover.put(std::move(last));
  });
  try {
    while (const Handover::Call call = handover.take()) call();
  } catch (...) {
    handover.abandon();
    throw;
  }
}

void for_each_picture(std::span<const Picture> pictures,
                      const std::function<void(std::size_t)>& work, std::int64_t most_pixels) {
  std::vector<std::size_t> small;
  for (std::size_t i = 0; i < pictures.size(); ++i) {
    const Tiling& tiling = pictures[i].tiling;
    tiling.width() * tiling.height() <= most_pixels ? small.push_back(i) : work(i);
  }
  side_by_side(small.size(), [&](std::size_t i) { work(small[i]); });
}

}  // namespace frag::trainer
