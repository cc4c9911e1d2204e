// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/shared_work.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <optional>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "trainer/encoders/published_tensors.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

// One job for the pieces with these numbers.
class SharedJob {
 public:
  SharedJob(const SharedWork& work, std::vector<std::size_t> open)
      : work_(work),
        open_(std::move(open)),
        is_own_(open_.size()),
        fewest_(work.side_by_side ? 4 * static_cast<std::size_t>(compute_threads()) - 3 : 1),
        at_once_(fewest_) {}

  // On the other thread, before any part can be delivered.
  void divide(std::int64_t machines, GridWork& job) {
    constexpr std::uint64_t kBytesOfHead = 4096;
    std::vector<double> seconds(open_.size());
    std::ranges::transform(open_, seconds.begin(),
                           [&](std::size_t one) { return work_.pieces[one].seconds; });
    ends_ = ends_of_parts(seconds, machines, work_.most_parts);
    job.compute.parts.clear();
    job.compute.result_bytes = 0;
    for (std::size_t next = 0; const std::size_t end : ends_) {
      Json& part = job.compute.parts.emplace_back(Json::array());
      std::uint64_t bytes = kBytesOfHead;
      for (; next < end; ++next) {
        part.push_back(work_.pieces[open_[next]].entry);
        bytes += work_.pieces[open_[next]].result_bytes;
      }
      job.compute.result_bytes = std::max(job.compute.result_bytes, bytes);
    }
    job.seconds_of_part = std::max(kSecondsOfPart, std::ranges::max(seconds));
  }

  // As Grid::Meanwhile. It computes the last pieces that nobody has, for about a second.
  bool compute_some(const std::vector<std::int64_t>& delivered) {
    constexpr std::chrono::milliseconds kShort{500}, kLong{2000};
    std::vector<bool> is_covered = is_own_;
    for (const std::int64_t number : delivered) {
      const auto part = static_cast<std::size_t>(number);
      const std::size_t end = ends_.at(part);
      for (std::size_t i = part == 0 ? 0 : ends_[part - 1]; i < end; ++i) is_covered[i] = true;
    }
    const auto covered = static_cast<std::uint64_t>(std::ranges::count(is_covered, true));
    if (!progress_) progress_.emplace("compute", open_.size(), "pieces");
    if (covered > shown_) progress_->add(covered - std::exchange(shown_, covered));

    std::vector<std::size_t> some;
    for (std::size_t i = open_.size(); i-- > 0 && some.size() < at_once_;) {
      if (is_covered[i]) continue;
      some.push_back(open_[i]);
      is_own_[i] = true;
    }
    if (some.empty()) return false;
    throw_if_stopped();
    std::ranges::reverse(some);
    const auto began = std::chrono::steady_clock::now();
    work_.compute(some);
    const auto took = std::chrono::steady_clock::now() - began;
    if (took < kShort) at_once_ = std::min(2 * at_once_, open_.size());
    if (took > kLong) at_once_ = std::max(at_once_ / 2, fewest_);
    return true;
  }

 private:
  const SharedWork& work_;
  const std::vector<std::size_t> open_;
  std::vector<std::size_t> ends_;  // of the parts, in `open_`
  std::vector<bool> is_own_;       // for each of `open_`
  const std::size_t fewest_;       // pieces that keep all threads busy
  std::size_t at_once_;
  std::optional<Progress> progress_;
  std::uint64_t shown_ = 0;
};

}  // namespace

void share_work(Grid& grid, GridWork& job, const SharedWork& work, const PartTaker& taker) {
  constexpr int kMostAttempts = 3;
  std::vector<std::size_t> open(work.pieces.size());
  std::iota(open.begin(), open.end(), 0);
  for (int attempt = 0; attempt < kMostAttempts; ++attempt) {
    std::erase_if(open, work.is_done);
    if (open.empty()) return;
    SharedJob shared(work, open);
    const auto order = [&](std::int64_t workers) {
      shared.divide(workers + (grid.owner_computes() ? 1 : 0), job);
      mark_published_tensors(job.weights, std::exchange(job.published, {}));
      return GridOrder{work.data(), job};
    };
    if (!grid.compute(order, taker, std::bind_front(&SharedJob::compute_some, &shared))) return;
  }
}

}  // namespace frag::trainer
