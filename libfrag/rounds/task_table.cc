// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/task_table.h"

namespace frag::rounds {

TaskTable::Tasks TaskTable::listed(const Index<std::int64_t>& index, std::int64_t key) const {
  Tasks tasks;
  const auto found = index.find(key);
  if (found == index.end()) return tasks;
  for (const std::string& id : found->second) tasks.push_back(&tasks_.at(id));
  return tasks;
}

void TaskTable::unlist(const TaskRecord& task) {
  const auto remove = [&task](auto& index, const auto& key) {
    const auto found = index.find(key);
    found->second.erase(task.id);
    if (found->second.empty()) index.erase(found);
  };
  remove(by_part_, task.part);
  remove(by_worker_, task.worker);
  remove(by_round_, std::pair(task.job, task.round));
  if (task.state == TaskState::leased) --leased_;
}

const TaskRecord& TaskTable::put(const TaskRecord& task) {
  if (const auto before = tasks_.find(task.id); before != tasks_.end()) unlist(before->second);
  by_part_[task.part].insert(task.id);
  by_worker_[task.worker].insert(task.id);
  by_round_[{task.job, task.round}].insert(task.id);
  if (task.state == TaskState::leased) ++leased_;
  return tasks_.insert_or_assign(task.id, task).first->second;
}

void TaskTable::erase(const std::string& id) {
  const auto found = tasks_.find(id);
  if (found == tasks_.end()) return;
  unlist(found->second);
  tasks_.erase(found);
}

void TaskTable::erase_rounds(const std::function<bool(std::int64_t, std::int64_t)>& is_over) {
  std::vector<std::string> gone;
  for (const auto& [round, ids] : by_round_) {
    if (is_over(round.first, round.second)) gone.insert(gone.end(), ids.begin(), ids.end());
  }
  for (const std::string& id : gone) erase(id);
}

}  // namespace frag::rounds
