// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/screening.h"

#include <algorithm>

#include "libfrag/rounds/coordination/rounds.h"

namespace frag::rounds {
namespace {

// Results from other rounds that stand in for missing ones, and that show a job's first changes.
constexpr std::size_t kStandIns = 5;
// Of the norm of the weights.
constexpr double kHarmless = 0.01;
// A bias before batch norm stays near 0, and its changes are rounding noise of any size.
constexpr double kHarmlessUnits = 1e-5;
// What honest training may make of a tensor that begins at 0.
constexpr double kPlausibleUnits = 0.1;
// The most by which Work::speed makes tasks differ.
constexpr double kMostWorkRatio = 20;

// Of an even number of values, `upper` takes the larger of the middle two.
double middle_of(std::vector<double>& values, bool upper) {
  if (values.empty()) return 0;
  const auto middle = values.begin() + (std::ssize(values) - (upper ? 0 : 1)) / 2;
  std::ranges::nth_element(values, middle);
  return *middle;
}

// The results that `result` is compared with; `all` are newest first.
std::vector<const TaskRecord*> peers_of(const TaskRecord& result,
                                        const std::vector<const TaskRecord*>& all) {
  std::vector<const TaskRecord*> voices, own;
  for (const TaskRecord* other : all) {
    const bool is_own = other->worker == result.worker;
    if (other->sizes.size() != result.sizes.size() || (is_own && other->round == result.round))
      continue;
    if (is_own) own.push_back(other);
    if (std::ranges::count(voices, other->worker, &TaskRecord::worker) == 0)
      voices.push_back(other);
  }
  const auto in_round =
      static_cast<std::size_t>(std::ranges::count(voices, result.round, &TaskRecord::round));
  if (voices.size() == 1 && !own.empty()) voices = own;  // it works alone
  voices.resize(in_round >= 2 ? in_round : std::min(voices.size(), kStandIns));
  return voices;
}

// A longer task may change the weights by as much more.
double work_ratio(const TaskRecord& result, const TaskRecord& other) {
  if (other.report.fragments <= 0) return 1;
  return std::clamp(
      static_cast<double>(result.report.fragments) / static_cast<double>(other.report.fragments),
      1.0, kMostWorkRatio);
}

}  // namespace

void Screening::recall(const TaskRecord& arrived) {
  if (job_ != arrived.job) {
    newest_.clear();
    first_.clear();
    for (std::int64_t round = arrived.round; round >= 1 && newest_.size() < kPeers; --round) {
      const std::vector<TaskRecord> results = store_.accepted(arrived.job, round);
      newest_.insert(newest_.end(), results.rbegin(), results.rend());
    }
    newest_.resize(std::min(newest_.size(), kPeers));
    job_ = arrived.job;
  }
  const std::int64_t closed = Rounds(state_).last_closed(job_);
  while (first_.size() < kStandIns && (first_.empty() ? 0 : first_.back().round) < closed) {
    const std::vector<TaskRecord> results =
        store_.accepted(job_, first_.empty() ? 1 : first_.back().round + 1);
    if (results.empty()) break;
    first_.insert(first_.end(), results.begin(), results.end());
  }
  first_.resize(std::min(first_.size(), kStandIns));
}

void Screening::add(const TaskRecord& accepted) {
  if (job_ != accepted.job) return;
  newest_.insert(newest_.begin(), accepted);
  newest_.resize(std::min(newest_.size(), kPeers));
}

std::string Screening::fault(const TaskRecord& result, const Results& all,
                             const std::vector<TensorScale>& scales) const {
  if (result.sizes.size() != scales.size()) return {};
  const Results others = peers_of(result, all);
  if (others.empty()) return {};
  const double factor = state_.jobs.at(result.job).spec.norm_factor;
  std::vector<double> sizes;
  for (std::size_t i = 0; i < scales.size(); ++i) {
    const TensorScale& scale = scales[i];
    const double size = result.sizes[i];
    if (size <= std::max(kHarmless * scale.norm, kHarmlessUnits * scale.unit)) continue;
    sizes.clear();
    for (const TaskRecord* other : others)
      sizes.push_back(other->sizes[i] * work_ratio(result, *other));
    const double usual = middle_of(sizes, true);
    if (size <= factor * usual) continue;
    // A single other may itself be the faulty one, and one that is 0 gives no yardstick.
    const bool is_unsure = others.size() == 1 || usual == 0;
    if (is_unsure && size <= std::max(scale.norm, kPlausibleUnits * scale.unit)) continue;
    sizes.clear();
    for (const TaskRecord& early : first_) {
      if (scale.follows_gradients && i < early.sizes.size()) sizes.push_back(early.sizes[i]);
    }
    if (size <= middle_of(sizes, false)) continue;
    return tensor_named(scale.name) + " changes by " + size_text(size) + ", but by " +
           size_text(usual) + " in other results: the worker is faulty, or its training diverged";
  }
  return {};
}

std::vector<Blame> Screening::judge(const TaskRecord& arrived,
                                    const std::vector<TensorScale>& scales) {
  recall(arrived);
  Results all{&arrived};
  for (const TaskRecord& result : newest_) all.push_back(&result);
  if (std::string why = fault(arrived, all, scales); !why.empty())
    return {{arrived, std::move(why)}};
  std::vector<Blame> blamed;
  const RoundRecord* round = state_.open_round();
  if (round == nullptr || round->taken > std::ssize(newest_)) return blamed;
  for (const TaskRecord& result : newest_) {
    if (result.round != round->round) continue;
    if (std::string why = fault(result, all, scales); !why.empty())
      blamed.push_back({result, std::move(why)});
  }
  return blamed;
}

}  // namespace frag::rounds
