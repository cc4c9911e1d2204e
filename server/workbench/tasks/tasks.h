// SPDX-License-Identifier: Apache-2.0
//
// Runs a project's tasks, one command at a time. The state is in a file, so a workbench that was
// ended or killed resumes the task at its next start. Thread-safe.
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

// The names that `fragtrain models --download` takes for the default encoders of images and maps.
inline constexpr const char *kForImages = "images", *kForMaps = "maps";

struct TaskPlan {
  std::vector<std::string> command;     // runs in the work folder
  std::filesystem::path data;           // file for the command's standard output; empty: the log
  std::function<void()> finish;         // called after the command has succeeded
  bool reads_images = false;            // if so, it fails while an offered folder is away
  std::vector<std::string> encoders{};  // encoders to download first: kForImages, kForMaps
};

class Tasks {
 public:
  // Resumes an interrupted task. `plan` rebuilds its command, since a stored one could be forged.
  Tasks(Project& project, std::function<TaskPlan(const Task&)> plan);

  // Calls `prepare`, which writes the task's files, and starts the task. HttpError 409 if one runs.
  void start(const std::function<Task()>& prepare, const std::string& person);
  // Asks the task to stop. `reason` is shown as its "problem"; empty if the user has stopped it.
  void stop(const std::string& reason = "");
  // Lets the waiting task of a shared project start, if its time "asked" equals `asked`.
  void give_turn(std::int64_t asked);
  // Calls `work` while no task can start. HttpError 409 if a task runs.
  void between_tasks(const std::function<void()>& work);
  // Stops any running task for `reason`, waits for its end, and calls `work` while none can start.
  void instead_of_task(const std::string& reason, const std::function<void()>& work);
  // Deletes the last task's state and log. Call it within between_tasks() or instead_of_task().
  void forget_last();

  // Returns the current or last task, or null: "kind", "number", "state" (running, done, stopped or
  // failed), "resumed", "command", "problem", and the keys of CommandLog::describe(). A shared
  // project adds "by", "asked" (in milliseconds since 1970), "waiting", "stopping" and "encoders".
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
  std::mutex between_mutex_;  // held by between_tasks(); separate, so describe() need not wait
  mutable std::mutex mutex_;  // guards all below
  mutable CommandLog said_{log_};
  Json state_;
  std::string reason_to_stop_;
  std::jthread thread_;  // last, so that it ends first
};

}  // namespace frag::workbench
