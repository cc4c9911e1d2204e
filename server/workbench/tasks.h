// SPDX-License-Identifier: Apache-2.0
//
// The one command that runs at a time. Its state is a file, so a workbench that was ended or killed
// continues it at its next start. Thread-safe.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "server/workbench/commands.h"
#include "server/workbench/project.h"

namespace frag::workbench {

struct Task {
  std::string kind;  // "train", "open", "test" or "classify"
  int number = 0;    // of the model, test or result that it makes
};

struct TaskPlan {
  std::vector<std::string> command;  // runs in the work folder
  std::filesystem::path data;        // takes its standard output; empty: the log does
  std::function<void()> finish;      // after it has succeeded
};

class Tasks {
 public:
  // Commands are never read from a file: `plan` makes them again. Continues an interrupted task.
  Tasks(Project& project, std::function<TaskPlan(const Task&)> plan);

  // HttpError 409 while one runs; otherwise `prepare` writes the files that the task needs.
  void start(const std::function<Task()>& prepare);
  void stop() { stopped_ = true; }

  // Null before the first task. Else "kind", "number", "state" (running, done, stopped or failed),
  // "resumed", "command", "problem", and the keys of CommandLog::describe().
  Json describe() const;

 private:
  void launch(const Task& task, bool resumed);
  void run(const std::stop_token& ending, const TaskPlan& plan);
  void end(const char* state, const std::string& problem);

  Project& project_;
  const std::function<TaskPlan(const Task&)> plan_;
  const std::filesystem::path file_, log_;
  std::atomic<bool> stopped_ = false;
  mutable std::mutex mutex_;  // guards all below
  mutable CommandLog said_{log_};
  Json state_;
  std::jthread thread_;  // last, so that it ends first
};

}  // namespace frag::workbench
