// SPDX-License-Identifier: Apache-2.0
//
// Keeps a fragtrain command running with --serve, so that it answers questions within a moment. All
// its state is also in files, so it can be ended at any time. Thread-safe.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "server/workbench/tasks/commands.h"

namespace frag::workbench {

struct AssistantPlan {
  std::vector<std::string> command;
  std::string inputs;  // a stamp of the inputs; the command restarts if it or `command` changes
  std::function<void()> before_start, before_question;
  std::function<void(Json&)> after_answer;
};

class Assistant {
 public:
  // The command will run in `folder`, with the files `name`.log and `name`.lock there.
  Assistant(std::filesystem::path folder, std::string name);
  ~Assistant();
  Assistant(const Assistant&) = delete;
  Assistant& operator=(const Assistant&) = delete;

  // Starts the plan's command if needed, and asks it `line`. Returns the `command` and a `state`:
  // "starting" with `output` and `progress`, "failed" with a `problem`, or "ready" with the keys of
  // the answer. The next call restarts a failed command. Errc::bad_input if it refuses `line`.
  Json ask(const AssistantPlan& plan, const std::string& line);

  // Ends the command if it is not ready yet, to free the CPU. What it has computed stays on disk.
  void stop_if_starting();
  void stop();

 private:
  class Conversation;

  const std::filesystem::path folder_;
  const std::string name_;
  std::mutex mutex_;  // guards all below
  std::string inputs_;
  std::unique_ptr<Conversation> conversation_;
  CommandLog said_;
  bool is_ready_ = false;
};

}  // namespace frag::workbench
