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

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/commands.h"

namespace frag::workbench {

struct Task {
  std::string kind;  // "train", "open", "test", "classify", "study" or "export"
  int number = 0;    // of the model, test, result, study or export that it makes
};

// As `fragtrain models --download` names the usual encoders.
inline constexpr const char *kForImages = "images", *kForMaps = "maps";

struct TaskPlan {
  std::vector<std::string> command;     // runs in the work folder
  std::filesystem::path data;           // takes its standard output; empty: the log does
  std::function<void()> finish;         // after it has succeeded
  bool reads_images = false;            // so it fails if one of their folders is away
  std::vector<std::string> encoders{};  // that it may need: kForImages, kForMaps
};

class Tasks {
 public:
  // Commands are never read from a file: `plan` makes them again. Continues an interrupted task.
  Tasks(Project& project, std::function<TaskPlan(const Task&)> plan);

  // HttpError 409 while one runs; otherwise `prepare` writes the files that the task needs.
  void start(const std::function<Task()>& prepare, const std::string& person);
  // `reason` becomes its problem, unless the one who looks at the page has stopped it.
  void stop(const std::string& reason = "");
  // Lets the task of a shared project begin, if it was asked for at that time.
  void give_turn(std::int64_t asked);
  // Calls `work` while none can start. HttpError 409 if one runs.
  void between_tasks(const std::function<void()>& work);
  // The same, but it stops one that runs.
  void instead_of_task(const std::string& reason, const std::function<void()>& work);
  // Within those: removes all traces of the last one.
  void forget_last();

  // Null before the first task. Else "kind", "number", "state" (running, done, stopped or failed),
  // "resumed", "command", "problem", and the keys of CommandLog::describe(). In a shared project
  // also "by", "asked" (in milliseconds since 1970), "waiting", "stopping" and "encoders".
  Json describe() const;

 private:
  bool is_running() const;
  void launch(const Task& task, bool resumed, const Json& origin);
  void run(const std::stop_token& ending, const TaskPlan& plan);
  void end(const char* state, const std::string& problem);

  Project& project_;
  const std::function<TaskPlan(const Task&)> plan_;
  const std::filesystem::path file_, log_;
  std::atomic<bool> stopped_ = false, has_turn_ = false;
  std::mutex between_mutex_;  // held between tasks; that can be long, so describe() does not wait
  mutable std::mutex mutex_;  // guards all below
  mutable CommandLog said_{log_};
  Json state_;
  std::string reason_to_stop_;
  std::jthread thread_;  // last, so that it ends first
};

}  // namespace frag::workbench
