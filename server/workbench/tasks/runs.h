// SPDX-License-Identifier: Apache-2.0
//
// The programs that the workbench has started.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libfrag/base/child_process.h"
#include "libfrag/base/json.h"
#include "libfrag/base/temporary_folder.h"

namespace frag::workbench {

// Thread-safe. Programs that still run are stopped with this object.
class Runs {
 public:
  // Programs run in `folder`.
  explicit Runs(std::filesystem::path folder) : folder_(std::move(folder)) {}

  // Starts one of libfrag's programs, without a shell, and returns the run's number. HttpError 409
  // while another one is running.
  std::size_t start(const std::vector<std::string>& command);

  // {"run", "command": [word...], "status": null while it runs, "output"}. HttpError 404.
  Json describe(std::size_t number);

  void stop(std::size_t number);

 private:
  struct Run {
    std::vector<std::string> command;
    std::unique_ptr<ChildProcess> process;
  };
  Run& find(std::size_t number);

  const std::filesystem::path folder_;
  const TemporaryFolder logs_{"frag-workbench"};
  std::mutex mutex_;  // guards runs_
  std::vector<Run> runs_;
};

}  // namespace frag::workbench
