// SPDX-License-Identifier: Apache-2.0
//
// The folder ("slot") in which a BOINC client runs a work unit, and the files by which both
// communicate (https://github.com/BOINC/boinc/wiki/API-Implementation).
//
// Values after construction; any thread.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>

namespace frag::boinc {

class Slot {
 public:
  // Reads the client's init_data.xml, if there is one.
  explicit Slot(std::filesystem::path folder);

  const std::filesystem::path& folder() const { return folder_; }
  // The work unit's file of this name. A client does not copy files into the slot: it writes a text
  // that names the real file.
  std::filesystem::path file(const std::string& name) const;

  int threads() const { return threads_; }             // granted by the client
  double cpu_seconds() const { return cpu_seconds_; }  // used before the work unit was restarted
  // The process id of the client that last started a program here; 0 if unknown.
  int client() const { return client_; }
  // The project's folder, which outlasts the work unit; empty without a client.
  const std::filesystem::path& project() const { return project_; }

  // Tell the client how the program ended. Without one of these, it starts the program again.
  void finish(int status) const;
  void postpone(std::chrono::seconds time, const std::string& why) const;

 private:
  const std::filesystem::path folder_;
  std::filesystem::path project_;
  int threads_ = 1;
  int client_ = 0;
  double cpu_seconds_ = 0;
};

}  // namespace frag::boinc
