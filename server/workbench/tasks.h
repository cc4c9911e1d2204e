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
  std::string kind;  // "train", "open", "test", "classify", "study" or "export"
  int number = 0;    // of the model, test, result, study or export that it makes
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
  void start(const std::function<Task()>& prepare, const std::string& person);
  void stop() { stopped_ = true; }
  // Lets the task of a shared project begin, if it was asked for at that time.
  void give_turn(std::int64_t asked);
  // Calls `work` while none can start. HttpError 409 if one runs.
  void between_tasks(const std::function<void()>& work);
  // Within that: removes all traces of the last one.
  void forget_last();

  // Null before the first task. Else "kind", "number", "state" (running, done, stopped or failed),
  // "resumed", "command", "problem", and the keys of CommandLog::describe(). In a shared project
  // also "by", "asked" (in milliseconds since 1970) and "waiting".
  Json describe() const;

 private:
  void launch(const Task& task, bool resumed, const Json& origin);
  void run(const std::stop_token& ending, const TaskPlan& plan);
  void end(const char* state, const std::string& problem);

  Project& project_;
  const std::function<TaskPlan(const Task&)> plan_;
  const std::filesystem::path file_, log_;
  std::atomic<bool> stopped_ = false, has_turn_ = false;
  mutable std::mutex mutex_;  // guards all below
  mutable CommandLog said_{log_};
  Json state_;
  std::jthread thread_;  // last, so that it ends first
};

}  // namespace frag::workbench
