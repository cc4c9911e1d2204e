// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/usual_norm.h"

#include <algorithm>
#include <vector>

#include "libfrag/rounds/coordination/rounds.h"

namespace frag::rounds {
namespace {

constexpr std::int64_t kRoundsCompared = 5;

}  // namespace

double UsualNorm::limit(const JobRecord& job) {
  if (job.spec.norm_factor <= 0 || job.spec.keeps_changes_back()) return 0;
  const std::int64_t newest = Rounds(state_).last_closed(job.id);
  if (newest == 0) return 0;
  if (known_ != std::pair(job.id, newest)) {
    usual_ =
        std::max(median(job.id, 1, std::min(newest, kRoundsCompared)),
                 median(job.id, std::max<std::int64_t>(1, newest - kRoundsCompared + 1), newest));
    known_ = {job.id, newest};
  }
  return job.spec.norm_factor * usual_;
}

double UsualNorm::median(std::int64_t job, std::int64_t first, std::int64_t last) {
  std::vector<double> norms;
  for (std::int64_t round = first; round <= last; ++round)
    for (const TaskRecord& task : store_.accepted(job, round)) norms.push_back(task.norm);
  if (norms.empty()) return 0;
  const auto middle = norms.begin() + static_cast<std::ptrdiff_t>(norms.size() / 2);
  std::nth_element(norms.begin(), middle, norms.end());
  return *middle;
}

}  // namespace frag::rounds
