// SPDX-License-Identifier: Apache-2.0
//
// A project of a laboratory: its record, its quota, and the process that serves it, which starts
// with the first request. Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "libfrag/http/message.h"
#include "server/workbench/laboratory/options.h"
#include "server/workbench/lasting_child.h"

namespace frag::workbench {

inline constexpr const char* kProjectRecord = "project.json";

struct ProjectRecord {
  std::string name;
  std::set<std::string> members{};
  std::set<std::filesystem::path> folders{};  // offered ones that its images link to
  // The address of the grid that a member has agreed to, and that member; empty: it is off.
  std::string grid{}, grid_agreed_by{};
  std::uint64_t quota = 0;  // only the operator writes it; 0: that of the laboratory
};

Json to_json(const ProjectRecord& record);

class HostedProject {
 public:
  // `folder` has its record. `options` must outlive it. `grid` is the address of the offered grid.
  HostedProject(std::filesystem::path folder, const LaboratoryOptions& options, std::string grid);

  std::string id() const { return folder_.filename(); }
  ProjectRecord record() const;
  // Stores the changed record. The process starts again if it may now read other places.
  void change(const std::function<void(ProjectRecord&)>& edit);
  bool uses_grid() const;

  std::uint64_t quota() const;
  std::uint64_t used();
  // Counts these bytes as used. HttpError 507 if they exceed the quota.
  void admit(std::uint64_t bytes);

  // For that person. HttpError 503 if the process does not start, and 404 once it is removed.
  http::Response relay(const http::Request& request, const std::string& person);
  // The same for the laboratory itself; null asks with GET. HttpError unless it succeeds.
  Json ask(const std::string& path, const Json& body = nullptr);

  // The task that runs or waits, as Tasks::describe(); null if there is none.
  Json open_task();
  // Frees the memory of a project that has not been used for a while.
  void end_if_idle();
  // Deletes its copies on the grid. Errors as delete_copies_on_grid().
  void leave_grid();
  // The same, and all its files.
  void remove();

 private:
  using Clock = std::chrono::steady_clock;

  std::filesystem::path work() const;
  ProjectRecord read_record() const;
  void start();

  const std::filesystem::path folder_;
  const LaboratoryOptions& options_;
  const std::string grid_;
  // While they differ, it may have a task.
  std::atomic<std::uint64_t> tasks_asked_ = 0, tasks_ended_ = 0;

  mutable std::mutex record_mutex_;  // guards the file of the record, and the two below
  std::uint64_t used_ = 0;
  std::optional<Clock::time_point> measured_;

  std::mutex process_mutex_;  // guards all below
  std::optional<LastingChild> process_;
  std::string token_;
  int port_ = 0;
  Clock::time_point last_request_;
  bool is_removed_ = false;
};

// Finishes the removal of projects in that folder that a crash has interrupted.
void finish_removals(const std::filesystem::path& projects);

}  // namespace frag::workbench
