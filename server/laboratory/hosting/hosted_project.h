// SPDX-License-Identifier: Apache-2.0
//
// A project of a laboratory, and the process that serves it, which starts with the first request.
// Requests and tasks wait until the project has carried out the log's withdrawals. Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "libfrag/http/message.h"
#include "server/laboratory/hosting/grid_jobs.h"
#include "server/laboratory/state/action_log.h"
#include "server/laboratory/state/options.h"
#include "server/laboratory/state/project_record.h"
#include "server/laboratory/state/shares.h"
#include "server/workbench/tasks/lasting_child.h"

namespace frag::workbench {

// What all projects of a laboratory share.
struct SharedServices {
  const LaboratoryOptions& options;
  ActionLog& log;
  const GridJobs grid;
};

class HostedProject {
 public:
  // `folder` holds the project's record, project.json. `services` must outlive this object.
  HostedProject(std::filesystem::path folder, const SharedServices& services);

  std::string id() const { return folder_.filename(); }
  const std::filesystem::path& folder() const { return folder_; }
  // Reads the project's record from its file on every call, because the operator can change it.
  ProjectRecord record() const;
  // Edits and stores the record. Restarts the project's process if its folders or its grid change.
  void change(const std::function<void(ProjectRecord&)>& edit);
  bool uses_grid() const;  // whether a member has agreed to the grid that is offered

  std::uint64_t quota() const;  // in bytes: the project's own, or else the laboratory's
  std::uint64_t used();         // bytes on disk; the figure may be 10 seconds old
  // Adds `bytes` to the project's disk usage. HttpError 507 if that would exceed its quota.
  void admit(std::uint64_t bytes);

  // Reserves one of the server's `free` threads until the result is destroyed. HttpError 503 if the
  // project already holds as many as are free, so that a hanging project leaves some to others.
  std::shared_ptr<void> take_thread(std::atomic<int>& free);

  // Starts probing the project's offered folders without waiting, so all projects probe at once.
  void begin_to_ask_folders();
  // Throws HttpError 503 if an offered folder of the project hangs. It first kills the project's
  // process, which frees all requests that wait for it; the task resumes later.
  void require_answering_folders();
  // Restarts the process if an offered folder is back, then calls catch_up(). Errors as ask().
  void refresh();
  // Calls refresh(), then forwards the request of `person` to the project's process. HttpError 503
  // if the process does not start or a folder hangs, and 404 if the project was deleted.
  http::Response relay(const http::Request& request, const std::string& person);
  // POSTs `body` to the project's process (null: GET) and returns its answer. HttpError unless 200.
  Json ask(const std::string& path, const Json& body = nullptr);

  // Whether the project may have an unfinished task, or had a request in the last 10 minutes.
  bool is_busy() const;
  // Returns the task as in Tasks::describe(), or null if none can be unfinished. Errors as ask().
  Json task();
  // Lets the waiting `task` start. Returns false instead if a withdrawal or a cleanup comes first.
  bool give_turn(const Json& task);

  // Whether the log has withdrawals that the project has not checked yet.
  bool is_behind() const { return looked_at_ != services_.log.withdrawal_count(); }
  // Carries out the log's new withdrawals; one that finds files stops the task. Errors as ask().
  void catch_up();
  // Whether retry_withdrawals() is due, because a withdrawal is new or waits for an absent folder.
  bool withdrawal_is_due() const {
    return Clock::now() > next_care_.load() && (is_behind() || waits_);
  }
  void retry_withdrawals();  // carries out new and waiting withdrawals; a failure is only a warning
  // Whether the last retry_withdrawals() has failed, and a withdrawal is still open.
  bool has_withdrawal_trouble() const { return has_trouble_ && (is_behind() || waits_); }
  // Calls catch_up(), and returns the answer of withdraw_files() for the withdrawal with this id,
  // plus the `unread` files and the grids that data is `left_on`. HttpError 404 if it was not
  // carried out since the server started.
  Json outcome_of(const std::string& withdrawal);

  // Deletes the project's jobs and images on the grid, unless it may be training there. `has_jobs`:
  // the grid lists jobs of the project. Errors as GridJobs::clear().
  void tidy_grid(bool has_jobs);
  // Ends the project's process after 30 minutes without a request, to free its memory.
  void end_if_idle();
  void end_process();
  // Deletes the project's data on the grid and ends its consent. HttpError 502 if the grid fails.
  void leave_grid();
  // Deletes the project. Returns the addresses of the grids that may still hold data of it.
  std::vector<std::string> remove();

 private:
  using Clock = std::chrono::steady_clock;

  std::filesystem::path work() const;
  bool is_offered(const std::filesystem::path& folder) const;
  std::optional<std::filesystem::path> hanging_folder();
  void start();
  http::Response pass_on(const http::Request& request, const std::string& person);
  void look_at_folders();
  void note_use();
  void carry_out(const std::vector<Json>& withdrawals);
  Json withdraw(const Json& withdrawal);
  void clear_known_copies();
  std::vector<std::string> clear_grid_if_possible(const Json& copies);

  const std::filesystem::path folder_;
  const SharedServices& services_;
  // While these two counters differ, the project may have an unfinished task.
  std::atomic<std::uint64_t> tasks_asked_ = 0, tasks_ended_ = 0;
  std::atomic<std::size_t> looked_at_ = 0;  // how many of the log's withdrawals were checked
  std::atomic<Clock::time_point> last_request_{}, next_look_{}, next_note_{};
  std::atomic<Clock::time_point> next_probe_{}, next_care_{}, next_repeat_{};
  std::atomic<int> threads_ = 0;
  // `waits_`: a withdrawal waits for unreadable files. `has_trouble_`: retry_withdrawals() has
  // failed.
  std::atomic<bool> waits_ = false, has_trouble_ = false;

  std::mutex size_mutex_;  // guards the two below
  std::uint64_t used_ = 0;
  std::optional<Clock::time_point> measured_;

  std::mutex tidying_mutex_;  // guards the two below; taken before process_mutex_
  std::map<std::string, Json> outcomes_;
  Json away_ = Json::array();

  std::mutex process_mutex_;  // guards all below
  std::optional<LastingChild> process_;
  std::string token_;
  int port_ = 0;  // of the process; 0 once the process was asked to end
  std::atomic<bool> is_removed_ = false;
};

// Returns the HttpError 503 that tells a member that the offered `folder` does not answer.
http::HttpError silence_of(const std::filesystem::path& folder);

// Deletes the folders in `projects` whose removal a crash has interrupted.
void finish_removals(const std::filesystem::path& projects);

}  // namespace frag::workbench
