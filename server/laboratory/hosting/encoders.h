// SPDX-License-Identifier: Apache-2.0
//
// Downloads the encoders that all projects of a laboratory share, each at its first use. Projects
// can only read the encoders, so none can change another's models. Thread-safe.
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
  // `options` must outlive this object.
  explicit Encoders(const LaboratoryOptions& options) : options_(options) {}

  // Starts downloading the encoder for `purpose` (kForImages or kForMaps) if needed. Returns false
  // while that runs, and true once it has succeeded or failed; commands then do without the encoder
  // and say so. With `retries`, a failed download is retried after 10 minutes.
  bool is_settled(const std::string& purpose, bool retries);
  // Whether the download of any encoder has failed, and not succeeded since.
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
