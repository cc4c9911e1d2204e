// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks/tasks.h"

#include <chrono>
#include <utility>

#include "libfrag/base/child_process.h"
#include "libfrag/base/events.h"
#include "libfrag/http/message.h"
#include "server/workbench/files/offered_folders.h"
#include "server/workbench/tasks/task_limits.h"

namespace frag::workbench {

Tasks::Tasks(Project& project, std::function<TaskPlan(const Task&)> plan)
    : project_(project),
      plan_(std::move(plan)),
      file_(project.work() / "task.json"),
      log_(project.work() / "task.log") {
  if (!std::filesystem::exists(file_)) return;
  try {
    state_ = read_json(file_);
    if (json_get<std::string>(state_, "state", file_) != "running") return;
    project_.claim();
    launch({json_get<std::string>(state_, "kind", file_), json_get<int>(state_, "number", file_)},
           true, {{"by", state_.value("by", Json(""))}, {"asked", state_.value("asked", Json(0))}});
  } catch (const Error& error) {
    tell_status(std::string("the last task is not continued: ") + error.what());
    if (!project_.is_shared() || !state_.contains("kind")) {
      state_ = nullptr;
      return;
    }
    // Its members do not see that log.
    state_.update({{"state", "failed"}, {"problem", error.what()}});
    write_json(file_, state_);
  }
}

void Tasks::start(const std::function<Task()>& prepare, const std::string& person) {
  using std::chrono::duration_cast, std::chrono::milliseconds, std::chrono::system_clock;
  const auto now = duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
  between_tasks([&] {
    const auto files = project_.lock();
    launch(prepare(), false, {{"by", person}, {"asked", now}});
  });
}

void Tasks::stop(const std::string& reason) {
  const std::lock_guard lock(mutex_);
  reason_to_stop_ = reason;
  stopped_ = true;
}

void Tasks::give_turn(std::int64_t asked) {
  const std::lock_guard lock(mutex_);
  if (state_.is_object() && state_.value("asked", Json()) == asked) has_turn_ = true;
}

void Tasks::forget_last() {
  const std::lock_guard lock(mutex_);
  std::filesystem::remove(file_);
  said_.clear();
  state_ = nullptr;
}

bool Tasks::is_running() const {
  const std::lock_guard lock(mutex_);
  return state_.is_object() && state_["state"] == "running";
}

void Tasks::between_tasks(const std::function<void()>& work) {
  const std::lock_guard lock(between_mutex_);
  if (is_running())
    throw http::HttpError(409, "another task is still running; wait for it, or stop it");
  project_.claim();
  work();
}

void Tasks::instead_of_task(const std::string& reason, const std::function<void()>& work) {
  const std::lock_guard lock(between_mutex_);
  stop(reason);
  while (is_running()) std::this_thread::sleep_for(std::chrono::milliseconds(20));
  project_.claim();
  work();
}

void Tasks::launch(const Task& task, bool resumed, const Json& origin) {
  TaskPlan plan = plan_(task);
  Json state = {{"kind", task.kind},  {"number", task.number},   {"state", "running"},
                {"resumed", resumed}, {"command", plan.command}, {"problem", ""}};
  if (project_.is_shared()) {
    state.update(origin);
    state["encoders"] = plan.encoders;
  }
  const std::lock_guard lock(mutex_);
  write_json(file_, state);
  said_.clear();
  state_ = state;
  stopped_ = false;
  has_turn_ = !project_.is_shared();
  thread_ = std::jthread([this, plan = std::move(plan)](const std::stop_token& ending) {
    try {
      run(ending, plan);
    } catch (const std::exception& error) {
      end("failed", error.what());
    }
  });
}

void Tasks::run(const std::stop_token& ending, const TaskPlan& plan) {
  const auto goes_on = [&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    return !stopped_ && !ending.stop_requested();
  };
  while (!has_turn_ && goes_on()) {
  }
  if (stopped_ || ending.stop_requested()) return stopped_ ? end("stopped", "") : void();
  if (plan.reads_images) require_all_folders(project_);
  ChildProcess child(guarded(plan.command, "task.lock"), project_.work(), log_, plan.data);
  TaskLimits limits(project_.terms());
  std::string excess;
  while (!child.status() && goes_on() && (excess = limits.excess()).empty()) {
  }
  child.stop();
  const int status = child.status().value_or(1);
  if (status == 0) {
    if (plan.reads_images) require_all_folders(project_);
    auto files = project_.lock();
    plan.finish();
    files.unlock();
    end("done", "");
  } else if (!excess.empty()) {
    end("failed", excess);
  } else if (stopped_) {
    end("stopped", "");
  } else if (!ending.stop_requested()) {
    std::unique_lock lock(mutex_);
    const std::string problem = said_.why_it_failed(status);
    lock.unlock();
    end("failed", problem);
  }
}

void Tasks::end(const char* state, const std::string& problem) {
  const std::lock_guard lock(mutex_);
  state_["state"] = state;
  state_["problem"] = state_["state"] == "stopped" ? reason_to_stop_ : problem;
  try {
    write_json(file_, state_);
  } catch (const Error& error) {
    tell_status(error.what());
  }
}

Json Tasks::describe() const {
  const std::lock_guard lock(mutex_);
  Json state = state_;
  if (state.is_null()) return state;
  state.update(said_.describe());
  if (project_.is_shared()) {
    state["waiting"] = state["state"] == "running" && !has_turn_;
    state["stopping"] = state["state"] == "running" && stopped_;
  }
  return state;
}

}  // namespace frag::workbench
