// SPDX-License-Identifier: Apache-2.0
//
// State that a worker keeps from one task of a job to the next: changes that compression has not
// sent yet, the worker's own weights, or its optimizer's memory.
//
// A worker learns only from its next lease whether its last result counts: the answer may get lost,
// or another program may deliver the result. So each task keeps three states: the one before it,
// the next one if its result counts, and the next one if not. A repeated task starts from the first
// and gives the same bytes.
//
// One file per job, replaced atomically before the result leaves; files of older jobs are removed.
// For one thread, and one process per folder.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/distributed/worker/task_key.h"

namespace frag::trainer {

// Arrays by name; empty if nothing is kept yet.
using KeptNumbers = std::map<std::string, std::vector<float>>;

struct KeptTask {
  KeptNumbers before;          // at the start of the task
  KeptNumbers taken;           // after the task, if its result counts
  KeptNumbers refused;         // after the task, if its result does not count
  KeptNumbers unchanged = {};  // belongs to both `before` and `refused`, which saves a copy
};

class TaskMemory {
 public:
  // For forget_others(): removes the state of all jobs.
  static constexpr std::int64_t kNoJob = -1;

  // Without a folder, the state is in memory and lasts as long as the object.
  explicit TaskMemory(std::filesystem::path folder = {}) : folder_(std::move(folder)) {}

  // The state from which `task` continues, chosen by what its key says about the previous task.
  // Empty for a job's first task. Also empty, with an event that says so, if the kept state
  // is damaged, belongs to another history of the job, or is missing although a result of this
  // worker counts.
  //
  // Throws Errc::io if keep() could not write to the folder, so that no training is wasted.
  KeptNumbers begin(const TaskKey& task) const;

  // Durable on return. Throws Errc::io.
  void keep(const TaskKey& task, KeptTask kept);

  // If `task` is the newest, drops its other states from memory, because no lease will need them.
  // Files keep all states, because another process may need them.
  void keep_only(const std::string& task, KeptNumbers KeptTask::*state);

  // Writes state that is in memory to a folder, and reads it from there. Errc::io; Errc::bad_input.
  void save_to(const std::filesystem::path& folder) const;
  void load_from(const std::filesystem::path& folder, std::int64_t job);
  // Removes the state of all jobs but `job`.
  void forget_others(std::int64_t job);

 private:
  std::filesystem::path path_of(std::int64_t job) const;
  void make_folder() const;
  KeptNumbers begin_from_file(const TaskKey& task) const;

  const std::filesystem::path folder_;
  // For the newest job, if there is no folder.
  std::optional<TaskKey> newest_;
  KeptTask kept_;
};

// $XDG_STATE_HOME/fragtrain/AGGREGATOR/NAME-DIGITS, default: the same in ~/.local/state. In
// AGGREGATOR and NAME, every character except letters, digits and "-" becomes "_". DIGITS are the
// first 8 of the name's SHA-256 and keep such names distinct. Empty if neither XDG_STATE_HOME nor
// HOME is set. Throws Errc::usage for an invalid address of the aggregator.
std::filesystem::path usual_memory_folder(const std::string& aggregator, const std::string& name);

}  // namespace frag::trainer
