// SPDX-License-Identifier: Apache-2.0
//
// A project of a laboratory, and the process that serves it, which starts with the first request.
// No request of a member and no task reaches it before it has carried out the withdrawals of the
// log. Thread-safe.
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
struct Premises {
  const LaboratoryOptions& options;
  ActionLog& log;
  const GridJobs grid;
};

class HostedProject {
 public:
  // `folder` has its record. `premises` must outlive it.
  HostedProject(std::filesystem::path folder, const Premises& premises);

  std::string id() const { return folder_.filename(); }
  const std::filesystem::path& folder() const { return folder_; }
  // From the file each time, so that the operator can change it.
  ProjectRecord record() const;
  // Stores the changed record. The process starts again if it may now read other places.
  void change(const std::function<void(ProjectRecord&)>& edit);
  bool uses_grid() const;

  std::uint64_t quota() const;
  std::uint64_t used();
  // Counts these bytes as used. HttpError 507 if they exceed the quota.
  void admit(std::uint64_t bytes);

  // To hold during a request. HttpError 503 if it has as many threads as are `free`, so that
  // projects that hang leave some to the others.
  std::shared_ptr<void> take_thread(std::atomic<int>& free);

  // Lets the next call for all projects wait only once.
  void begin_to_ask_folders();
  // HttpError 503 if one hangs. It then kills the process, which frees all who wait for it; its
  // task continues later.
  void require_answering_folders();
  // Lets it see the folders that are back, and catches up. Errors as ask().
  void refresh();
  // For that person, after refresh(). HttpError 503 if the process does not start or a folder
  // hangs, and 404 once it is removed.
  http::Response relay(const http::Request& request, const std::string& person);
  // For the laboratory itself; null asks with GET. HttpError unless it succeeds.
  Json ask(const std::string& path, const Json& body = nullptr);

  // Whether it may have a task, or an open request.
  bool is_busy() const;
  // As Tasks::describe(). Null if it is known that none runs or waits. Errors as ask().
  Json task();
  // Lets that task begin, unless the project is being tidied. Returns whether it has.
  bool give_turn(const Json& task);

  // Whether the log has withdrawals that it has not looked at.
  bool is_behind() const { return looked_at_ != premises_.log.withdrawal_count(); }
  // Carries them out, and stops its task if it has such files. Errors as ask().
  void catch_up();
  // Whether look_after() has work: it catches up, also with what has waited for a folder.
  bool needs_care() const { return Clock::now() > next_care_.load() && (is_behind() || waits_); }
  void look_after();
  // Whether that has failed the last time.
  bool has_withdrawal_trouble() const { return has_trouble_ && (is_behind() || waits_); }
  // After catch_up(), for the id of a withdrawal that this server has made: the answer of
  // withdraw_files(), with the `unread` files, and the grids that it is `left_on`.
  Json outcome_of(const std::string& withdrawal);

  // Deletes what it has on the grid, unless it may be training there. Errors as GridJobs::clear().
  void tidy_grid(bool has_jobs);
  // Frees the memory of a project that has not been used for a while.
  void end_if_idle();
  void end_process();
  // Deletes what it has on the grid, and its consent. HttpError 502 if the grid does not answer.
  void leave_grid();
  // Deletes it. Returns the addresses of grids that keep something of it.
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
  const Premises& premises_;
  // While they differ, it may have a task.
  std::atomic<std::uint64_t> tasks_asked_ = 0, tasks_ended_ = 0;
  std::atomic<std::size_t> looked_at_ = 0;  // the first withdrawals of the log
  std::atomic<Clock::time_point> last_request_{}, next_look_{}, next_note_{};
  std::atomic<Clock::time_point> next_probe_{}, next_care_{}, next_repeat_{};
  std::atomic<int> threads_ = 0;
  std::atomic<bool> waits_ = false, has_trouble_ = false;  // a withdrawal does; of look_after()

  std::mutex size_mutex_;  // guards the two below
  std::uint64_t used_ = 0;
  std::optional<Clock::time_point> measured_;

  std::mutex tidying_mutex_;  // guards the two below; taken before process_mutex_
  std::map<std::string, Json> outcomes_;
  Json away_ = Json::array();

  std::mutex process_mutex_;  // guards all below
  std::optional<LastingChild> process_;
  std::string token_;
  int port_ = 0;  // 0 once it was told to end
  std::atomic<bool> is_removed_ = false;
};

// The answer to those who need a folder that hangs.
http::HttpError silence_of(const std::filesystem::path& folder);

// Finishes the removal of projects in that folder that a crash has interrupted.
void finish_removals(const std::filesystem::path& projects);

}  // namespace frag::workbench
