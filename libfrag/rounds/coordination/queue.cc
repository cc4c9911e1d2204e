// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/queue.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>

namespace frag::rounds {

std::vector<std::int64_t> queue_order(const State& state) {
  struct Owner {
    std::int64_t last_turn = 0;
    std::vector<std::int64_t> jobs;
  };
  std::map<std::string_view, Owner> owners;
  for (const auto& [id, job] : state.jobs) {
    Owner& owner = owners[job.owner];
    owner.last_turn = std::max(owner.last_turn, job.turn);
    if (job.state == JobState::queued) owner.jobs.push_back(id);
  }
  std::vector<std::array<std::int64_t, 4>> keys;  // each ends with its job
  for (const auto& [name, owner] : owners) {
    std::int64_t pass = 0;
    for (const std::int64_t job : owner.jobs)
      keys.push_back({pass++, owner.last_turn, owner.jobs.front(), job});
  }
  std::ranges::sort(keys);
  std::vector<std::int64_t> order;
  order.reserve(keys.size());
  for (const auto& key : keys) order.push_back(key.back());
  return order;
}

}  // namespace frag::rounds
