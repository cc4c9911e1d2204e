// SPDX-License-Identifier: Apache-2.0
//
// A command with --serve, which stays so that it answers within a moment. It keeps no state that
// the files do not have. Thread-safe.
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
  std::string inputs;  // it starts again if this text or the command changes
  std::function<void()> before_start, before_question;
  std::function<void(Json&)> after_answer;
};

class Assistant {
 public:
  // It runs in `folder`, and `name` begins the paths of its log and its lock there.
  Assistant(std::filesystem::path folder, std::string name);
  ~Assistant();
  Assistant(const Assistant&) = delete;
  Assistant& operator=(const Assistant&) = delete;

  // The `command` and a `state`. That is "starting" with its `output` and `progress`, "failed" with
  // a `problem`, or "ready" with the keys of its answer to that line. After a failure, the next
  // call starts it again. Errc::bad_input if it refuses the question.
  Json ask(const AssistantPlan& plan, const std::string& line);

  // Frees the processor for other work. What it has computed is kept.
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
