// SPDX-License-Identifier: Apache-2.0
//
// Tasks by id, with indexes, so that a call about one task costs the same with 10 and 10,000 nodes.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/rounds/store.h"

namespace frag::rounds {

// Pointers and references are valid until their task is erased. All lists are in the order of ids.
class TaskTable {
 public:
  using Tasks = std::vector<const TaskRecord*>;

  auto begin() const { return tasks_.begin(); }
  auto end() const { return tasks_.end(); }
  auto find(const std::string& id) const { return tasks_.find(id); }
  bool contains(const std::string& id) const { return tasks_.contains(id); }
  const TaskRecord& at(const std::string& id) const { return tasks_.at(id); }

  Tasks of_part(std::int64_t part) const { return listed(by_part_, part); }
  Tasks of_worker(std::int64_t worker) const { return listed(by_worker_, worker); }
  // The number of tasks in TaskState::leased.
  std::int64_t leased() const { return leased_; }

  // Adds the task, or replaces the one with its id.
  const TaskRecord& put(const TaskRecord& task);
  void erase(const std::string& id);
  // Erases the tasks of every round for which `is_over(job, round)` is true.
  void erase_rounds(const std::function<bool(std::int64_t, std::int64_t)>& is_over);

 private:
  template <class Key>
  using Index = std::map<Key, std::set<std::string>>;

  Tasks listed(const Index<std::int64_t>& index, std::int64_t key) const;
  void unlist(const TaskRecord& task);

  std::map<std::string, TaskRecord> tasks_;
  Index<std::int64_t> by_part_, by_worker_;
  Index<std::pair<std::int64_t, std::int64_t>> by_round_;  // (job, round)
  std::int64_t leased_ = 0;
};

}  // namespace frag::rounds
