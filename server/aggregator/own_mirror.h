// SPDX-License-Identifier: Apache-2.0
//
// Runs a fragd that renders uploaded datasets for pip workers, so the aggregator decodes no image.
// It has a temporary folder outside the state directory, and ends with this object or its thread.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>

#include "libfrag/base/child_process.h"
#include "libfrag/base/temporary_folder.h"

namespace frag::aggregator {

class OwnMirror {
 public:
  // Starts fragd, and returns when it listens on `port` (0: any) of 127.0.0.1. `aggregator` is the
  // aggregator's URL without TLS. Errc::not_found if fragd is not installed, and Errc::unavailable
  // with its output if it does not start.
  OwnMirror(const std::filesystem::path& state, std::string aggregator, std::size_t cache_mib,
            int port);

  int port() const { return port_; }

  // Restarts fragd on the same port if it has ended or its folder is gone, at most every 5 s.
  // Returns a line for the log; empty if it did nothing. Never throws.
  std::string revive();

 private:
  void start();

  const std::string program_, aggregator_;
  const std::size_t cache_mib_;
  const std::filesystem::path log_;
  std::unique_ptr<TemporaryFolder> folder_;
  int port_ = 0;
  std::chrono::steady_clock::time_point started_;
  std::unique_ptr<ChildProcess> fragd_;
};

}  // namespace frag::aggregator
