// SPDX-License-Identifier: Apache-2.0
//
// Gives the tasks of a laboratory their turns, and does between them what must not wait for a
// request. The queue is not stored: each project keeps its task with the time at which it was asked
// for. Thread-safe.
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
  // The arguments must outlive it. Tasks that were interrupted continue in their order.
  Queue(const Premises& premises, Projects& projects, Encoders& encoders);

  // In their order: "by", "kind", "waiting" and "seconds_left", and for members "project" and
  // "name". kByOperator gets these of all, and the time at which each was "asked" for.
  Json describe(const std::string& person) const;
  // HttpError 404 if the project has no task.
  void stop(HostedProject& project, const std::string& by, const std::string& reason);
  // Whether the grid has failed to delete what no project needs.
  bool has_grid_trouble() const { return has_grid_trouble_; }

 private:
  struct Entry {
    Projects::Shared project;
    Json task;
    bool is_reached = true;  // else it hangs, or its process does not start again
    bool trains() const { return task.at("kind") == "train"; }
    bool waits() const { return task.at("waiting") == true; }
    std::string by() const { return task.at("by"); }
  };

  // As Errands::run(), but HttpError 503 if the project hangs.
  Json wait_for(const Projects::Shared& project, const char* what,
                const std::function<Json()>& work);
  std::vector<Entry> open_tasks();
  void stop_unwanted(const std::vector<Entry>& open);
  void give_turns(std::vector<Entry>& open);
  void advance();
  void tidy();
  void tidy_grid();

  const Premises& premises_;
  Projects& projects_;
  Encoders& encoders_;
  mutable std::mutex mutex_;  // guards entries_, which only advance() writes
  std::vector<Entry> entries_;
  // When a person's last training, or last other task, has ended; as "asked".
  std::map<std::pair<std::string, bool>, std::int64_t> last_served_;
  // While they differ, no training begins, since it could share a copy with one that has ended.
  std::atomic<std::uint64_t> trainings_ended_ = 1, trainings_tidied_ = 0;
  std::atomic<bool> has_grid_trouble_ = false;
  std::chrono::steady_clock::time_point next_look_at_grid_{};  // of tidy()
  Errands errands_;
  std::jthread advancing_, tidying_;  // last, so that they end first
};

}  // namespace frag::workbench
