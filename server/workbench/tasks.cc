// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "libfrag/base/child_process.h"
#include "libfrag/base/file.h"
#include "libfrag/base/note.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"

namespace frag::workbench {
namespace {

std::string end_of_log(const std::filesystem::path& log) {
  constexpr std::uint64_t kShown = 16'384;
  if (!std::filesystem::exists(log)) return "";
  const FileReader file(log);
  const std::uint64_t count = std::min(kShown, file.size());
  std::string text(count, '\0');
  try {
    file.read_into(file.size() - count, text.data(), count);
  } catch (const Error&) {
    return "";  // the next task has just emptied it
  }
  return printable(count < file.size() ? text.substr(text.find('\n') + 1) : text);
}

// The program's last message, or how it ended.
std::string why_it_failed(int status, const std::string& output) {
  constexpr std::string_view kPrefix = "\nfragtrain: ";
  const std::string lines = "\n" + output;
  const std::size_t message = lines.rfind(kPrefix);
  if (status <= 128 && message != std::string::npos)
    return std::string(trimmed(lines.substr(message + kPrefix.size())));
  return "the command ended with status " + std::to_string(status) +
         (status > 128 ? ": it was killed, perhaps for lack of memory" : "");
}

// It ends with this thread, and first waits for the end of one that a killed workbench has left.
std::vector<std::string> guarded(std::vector<std::string> command) {
  command.front() = installed_program(command.front());
  command.insert(command.begin(),
                 {"flock", "--no-fork", "task.lock", "env", "FRAG_PROGRESS_MS=300"});
  return ending_with_this_thread(std::move(command));
}

}  // namespace

Tasks::Tasks(Project& project, std::function<TaskPlan(const Task&)> plan)
    : project_(project),
      plan_(std::move(plan)),
      file_(project.work() / "task.json"),
      log_(project.work() / "task.log") {
  if (!std::filesystem::exists(file_)) return;
  const std::lock_guard lock(mutex_);
  try {
    state_ = read_json(file_);
    if (json_get<std::string>(state_, "state", file_) != "running") return;
    project_.claim();
    launch({json_get<std::string>(state_, "kind", file_), json_get<int>(state_, "number", file_)},
           true);
  } catch (const Error& error) {
    print_note(std::string("the last task is not continued: ") + error.what());
    state_ = nullptr;
  }
}

void Tasks::start(const std::function<Task()>& prepare) {
  const std::lock_guard lock(mutex_);
  if (state_.is_object() && state_["state"] == "running")
    throw http::HttpError(409, "another task is still running; wait for it, or stop it");
  project_.claim();
  launch(prepare(), false);
}

void Tasks::launch(const Task& task, bool resumed) {
  TaskPlan plan = plan_(task);
  const Json state = {{"kind", task.kind},  {"number", task.number},   {"state", "running"},
                      {"resumed", resumed}, {"command", plan.command}, {"problem", ""}};
  write_json(file_, state);
  std::filesystem::remove(log_);
  state_ = state;
  stopped_ = false;
  thread_ = std::jthread([this, plan = std::move(plan)](const std::stop_token& ending) {
    try {
      run(ending, plan);
    } catch (const std::exception& error) {
      end("failed", error.what());
    }
  });
}

void Tasks::run(const std::stop_token& ending, const TaskPlan& plan) {
  ChildProcess child(guarded(plan.command), project_.work(), log_, plan.data);
  while (!child.status() && !stopped_ && !ending.stop_requested())
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  child.stop();
  const int status = child.status().value_or(1);
  if (status == 0) {
    plan.finish();
    end("done", "");
  } else if (stopped_) {
    end("stopped", "");
  } else if (!ending.stop_requested()) {
    end("failed", why_it_failed(status, end_of_log(log_)));
  }
}

void Tasks::end(const char* state, const std::string& problem) {
  const std::lock_guard lock(mutex_);
  state_["state"] = state;
  state_["problem"] = problem;
  try {
    write_json(file_, state_);
  } catch (const Error& error) {
    print_note(error.what());
  }
}

Json Tasks::describe() const {
  const std::lock_guard lock(mutex_);
  Json state = state_;
  if (state.is_object()) state["output"] = end_of_log(log_);
  return state;
}

}  // namespace frag::workbench
