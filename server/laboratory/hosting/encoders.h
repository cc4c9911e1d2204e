// SPDX-License-Identifier: Apache-2.0
//
// Downloads the encoders that all projects of a laboratory share, each at its first use. Projects
// can only read them, so none can change another's models. Thread-safe.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "server/laboratory/state/options.h"
#include "server/workbench/tasks/lasting_child.h"

namespace frag::workbench {

class Encoders {
 public:
  // `options` must outlive it.
  explicit Encoders(const LaboratoryOptions& options) : options_(options) {}

  // For kForImages or kForMaps. False while it is being downloaded; ask again. After a failure,
  // commands do without it and say so. With `retries`, it is then tried again, though not often.
  bool is_settled(const std::string& purpose, bool retries);
  // Whether a download has failed, and not succeeded since.
  bool lacks_one() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Download {
    std::optional<LastingChild> process;
    std::optional<Clock::time_point> failed;
    bool is_done = false;
  };

  const LaboratoryOptions& options_;
  mutable std::mutex mutex_;  // guards downloads_
  std::map<std::string, Download> downloads_;
};

}  // namespace frag::workbench
