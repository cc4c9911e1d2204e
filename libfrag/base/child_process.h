// SPDX-License-Identifier: Apache-2.0
//
// Runs other programs, by a list of arguments and never through a shell.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

// Runs `command` in `folder` with `input` as its standard input, waits for its end, and returns
// what it printed on both streams. Throws Errc::io, with that text, if it cannot be started or does
// not end with status 0. Any thread.
std::string run_child(const std::vector<std::string>& command, const std::filesystem::path& folder,
                      std::string_view input = {});

// The command with a prefix that lets the system end its program when this thread ends in any way.
std::vector<std::string> ending_with_this_thread(std::vector<std::string> command);

// A program that runs in the background. Its output, on both streams, goes to a file. Ctrl-C does
// not reach it. An object belongs to one thread at a time.
class ChildProcess {
 public:
  // Starts `command` in `folder`; replaces the file `log`. If `data` is given, standard output goes
  // to that file instead. Errc::io if it cannot be started.
  ChildProcess(const std::vector<std::string>& command, const std::filesystem::path& folder,
               std::filesystem::path log, const std::filesystem::path& data = {});
  // The same, but its standard input and output are both the socket `line`.
  ChildProcess(const std::vector<std::string>& command, const std::filesystem::path& folder,
               std::filesystem::path log, int line);
  ~ChildProcess();  // as stop()
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // The exit status, or 128 and the number of the signal that ended it; nullopt while it runs.
  std::optional<int> status();

  // Asks it to end, as Ctrl-C does, and does not wait.
  void ask_to_end();

  // Asks it to end, waits, and kills it if that takes more than ten seconds.
  void stop();

  // Kills it and the processes that it has started, also just after it has ended.
  void kill_group() const;

  // What it has printed so far.
  std::string output() const;

 private:
  std::filesystem::path log_;
  pid_t process_ = 0;
  std::optional<int> status_;
};

}  // namespace frag
