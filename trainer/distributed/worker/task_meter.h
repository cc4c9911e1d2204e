// SPDX-License-Identifier: Apache-2.0
//
// Follows where the time and the bytes of a task go, for its heartbeats and for the operator.
//
// Images may arrive while the worker computes. So the time of a download is that in which bytes
// arrived and the process had nothing to do. Bytes and processor time are those of the process.
//
// Belongs to one thread, but any may call beat().
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "libfrag/rounds/link_messages.h"

namespace frag::trainer {

class TaskMeter {
 public:
  // The task begins with its download.
  TaskMeter();

  // Call it when the download has ended, and after each step of the computing.
  void computed();
  void begin_upload();
  // Call it when the upload has ended, or the task is given up.
  rounds::Spent finish();

  rounds::Beat beat();

 private:
  struct Reading {
    std::chrono::steady_clock::time_point time;
    double processor_s = 0;
    std::uint64_t received = 0, sent = 0;
  };
  enum class Phase { download, compute, upload };

  static Reading read();

  Reading last_;
  rounds::Spent spent_;
  std::atomic<Phase> phase_ = Phase::download;
  std::atomic<std::uint64_t> steps_ = 0;
  std::uint64_t steps_of_beat_ = 0, received_of_beat_ = 0;  // only beat() uses these
};

}  // namespace frag::trainer
