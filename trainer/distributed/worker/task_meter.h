// SPDX-License-Identifier: Apache-2.0
//
// Measures a task's time and bytes by phase, for its heartbeats and for the operator. Belongs to
// one thread, but any may call beat().
//
// Images may arrive while the worker computes. So download time is the time in which bytes arrived
// and the process was idle. Bytes and processor time are those of the whole process.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "libfrag/rounds/link_messages.h"

namespace frag::trainer {

class TaskMeter {
 public:
  // Starts measuring, in the download phase.
  TaskMeter();

  // Books the time since the last call. Call it after the download, and after each computing step.
  void computed();
  void begin_upload();
  // Returns the task's totals. Call it when the upload has ended, or the task is given up.
  rounds::Spent finish();

  rounds::Beat beat();  // the current phase and a progress count, for a heartbeat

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
