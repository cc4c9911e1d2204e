// SPDX-License-Identifier: Apache-2.0
//
// Schedules the tasks of a laboratory's projects, and carries out withdrawals and the cleanup of
// the grid in the background. The queue is not stored: each project keeps its task with the time at
// which it was requested. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "server/laboratory/hosting/encoders.h"
#include "server/laboratory/hosting/projects.h"

namespace frag::workbench {

class Queue {
 public:
  // The arguments must outlive this object. Interrupted tasks resume in their earlier order.
  Queue(const SharedServices& services, Projects& projects, Encoders& encoders);

  // Lists the open tasks in order, with "by", "kind", "waiting" and "seconds_left". Those of
  // `person`'s projects add "project" and "name"; for kByOperator, all do, and add "asked".
  Json describe(const std::string& person) const;
  // Stops the project's task, and logs `by` whom and why. HttpError 404 if none runs or waits.
  void stop(HostedProject& project, const std::string& by, const std::string& reason);
  // Whether the last attempt to delete unneeded jobs and images from the grid has failed.
  bool has_grid_trouble() const { return has_grid_trouble_; }

 private:
  struct Entry {
    Projects::Shared project;
    Json task;
    bool is_reached = true;  // false if the project hangs, or its process does not restart
    bool trains() const { return task.at("kind") == "train"; }
    bool waits() const { return task.at("waiting") == true; }
    std::string by() const { return task.at("by"); }
  };

  // Returns the result of `work`, which runs on another thread. HttpError 503 if it times out.
  Json wait_for(const Projects::Shared& project, const char* what,
                const std::function<Json()>& work);
  std::vector<Entry> open_tasks();
  void stop_unwanted(const std::vector<Entry>& open);
  void give_turns(std::vector<Entry>& open);
  void advance();
  void tidy();
  void tidy_grid();

  const SharedServices& services_;
  Projects& projects_;
  Encoders& encoders_;
  mutable std::mutex mutex_;  // guards entries_, which only advance() writes
  std::vector<Entry> entries_;
  // By (person, is a training): when the last such task ended, in milliseconds since 1970.
  std::map<std::pair<std::string, bool>, std::int64_t> last_served_;
  // While these differ, no training starts: it could share a grid copy that is about to be deleted.
  std::atomic<std::uint64_t> trainings_ended_ = 1, trainings_tidied_ = 0;
  std::atomic<bool> has_grid_trouble_ = false;
  std::chrono::steady_clock::time_point next_look_at_grid_{};  // only tidy() uses it
  TimedCalls timed_calls_;
  std::jthread advancing_, tidying_;  // last, so that they end first
};

}  // namespace frag::workbench
