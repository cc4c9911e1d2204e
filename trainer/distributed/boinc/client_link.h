// SPDX-License-Identifier: Apache-2.0
//
// Obeys the BOINC client that runs this program and reports the progress to it, through 8 KiB of
// shared memory. Without a client, does nothing.
#pragma once

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "trainer/distributed/boinc/slot.h"

namespace frag::boinc {

class ClientLink {
 public:
  // Listens on its own thread. When the client wants the program to end, is gone, or has been
  // silent for 30 seconds, requests a stop (frag/stop.h).
  explicit ClientLink(const Slot& slot);
  ~ClientLink();
  ClientLink(const ClientLink&) = delete;
  ClientLink& operator=(const ClientLink&) = delete;

  // `share` of the work is done, in [0, 1]; `saved` of it would survive a restart.
  void report(double share, double saved);

  // Returns once the client lets the program compute.
  void wait_while_suspended();

 private:
  void run();
  void obey(const std::string& message);
  void tell_progress();

  char* memory_ = nullptr;  // shared with the client; nullptr: there is none
  const int client_;        // its process, the parent of this one
  const double cpu_before_;

  std::atomic<double> share_{0};
  std::atomic<double> cpu_saved_{0};  // processor seconds at the last save
  double saved_ = 0;

  std::mutex mutex_;  // guards the rest
  std::condition_variable changed_;
  bool suspended_ = false;
  bool over_ = false;
  std::thread thread_;
};

}  // namespace frag::boinc
