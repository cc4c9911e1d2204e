// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/child_process.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <thread>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

constexpr int kReplace = O_WRONLY | O_CREAT | O_TRUNC | O_APPEND;

// A file in memory: unlike a pipe, it cannot make parent and child wait for each other.
class MemoryFile {
 public:
  explicit MemoryFile(std::string_view content) : fd_(::memfd_create("child", MFD_CLOEXEC)) {
    if (fd_ < 0) throw_errno("create", "a file in memory");
    while (!content.empty()) {
      const ssize_t count = ::write(fd_, content.data(), content.size());
      if (count < 0) throw_errno("write", "a file in memory");
      content.remove_prefix(static_cast<std::size_t>(count));
    }
    ::lseek(fd_, 0, SEEK_SET);
  }
  ~MemoryFile() { ::close(fd_); }
  MemoryFile(const MemoryFile&) = delete;
  MemoryFile& operator=(const MemoryFile&) = delete;

  int fd() const { return fd_; }
  std::string content() const {
    std::string text(static_cast<std::size_t>(::lseek(fd_, 0, SEEK_END)), '\0');
    text.resize(static_cast<std::size_t>(::pread(fd_, text.data(), text.size(), 0)));
    return text;
  }

 private:
  const int fd_;
};

// One of a child's standard streams, until it has started.
class StreamFile {
 public:
  StreamFile(const std::filesystem::path& path, int flags)
      : fd_(::open(path.c_str(), flags | O_CLOEXEC, 0600)) {
    if (fd_ < 0) throw Error(Errc::io, "write " + path.string() + ": " + std::strerror(errno));
  }
  ~StreamFile() { ::close(fd_); }
  StreamFile(const StreamFile&) = delete;
  StreamFile& operator=(const StreamFile&) = delete;

  int fd() const { return fd_; }

 private:
  const int fd_;
};

pid_t start(const std::vector<std::string>& command, const std::filesystem::path& folder, int input,
            int output, int errors, short flags = 0) {
  std::vector<char*> words;
  for (const std::string& word : command) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  posix_spawn_file_actions_t actions;
#if __GLIBC_PREREQ(2, 29)
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addchdir_np(&actions, folder.c_str());
#else
  // This glibc cannot change the folder, so a shell does. It does not interpret the words.
  if (command.front().find('/') != std::string::npos &&
      ::access((folder / command.front()).c_str(), X_OK) != 0)
    throw Error(Errc::io, "cannot start " + command.front() + ": " + std::strerror(errno));
  std::string shell[] = {"/bin/sh", "-c", R"(cd -P "$0" && exec "$@")", "." / folder};
  words.insert(words.begin(), {shell[0].data(), shell[1].data(), shell[2].data(), shell[3].data()});
  posix_spawn_file_actions_init(&actions);
#endif
  posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, errors, STDERR_FILENO);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t signals;  // that this program ignores and its child must not
  sigemptyset(&signals);
  sigaddset(&signals, SIGPIPE);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes, static_cast<short>(flags | POSIX_SPAWN_SETSIGDEF));
  pid_t child = 0;
  const int fault =
      ::posix_spawnp(&child, words.front(), &actions, &attributes, words.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  if (fault == 0) return child;
  throw Error(Errc::io, "cannot start " + command.front() + ": " + std::strerror(fault));
}

int status_of(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

}  // namespace

std::string run_child(const std::vector<std::string>& command, const std::filesystem::path& folder,
                      std::string_view input) {
  const MemoryFile in(input), out("");
  const int status = status_of(start(command, folder, in.fd(), out.fd(), out.fd()));
  std::string said = out.content();
  if (status == 0) return said;
  const std::string how = WIFSIGNALED(status)
                              ? "was killed by signal " + std::to_string(WTERMSIG(status))
                              : "ended with status " + std::to_string(WEXITSTATUS(status));
  const std::string why(trimmed(said));
  throw Error(Errc::io, join(command, " ") + " " + how + (why.empty() ? "" : ": " + why));
}

std::vector<std::string> ending_with_this_thread(std::vector<std::string> command) {
  command.insert(command.begin(), {"setpriv", "--pdeathsig", "TERM", "--"});
  return command;
}

ChildProcess::ChildProcess(const std::vector<std::string>& command,
                           const std::filesystem::path& folder, std::filesystem::path log,
                           const std::filesystem::path& data)
    : log_(std::move(log)) {
  const StreamFile input("/dev/null", O_RDONLY), errors(log_, kReplace),
      output(data.empty() ? log_ : data, kReplace);
  process_ = start(command, folder, input.fd(), output.fd(), errors.fd(), POSIX_SPAWN_SETPGROUP);
}

ChildProcess::ChildProcess(const std::vector<std::string>& command,
                           const std::filesystem::path& folder, std::filesystem::path log, int line)
    : log_(std::move(log)) {
  const StreamFile errors(log_, kReplace);
  process_ = start(command, folder, line, line, errors.fd(), POSIX_SPAWN_SETPGROUP);
}

ChildProcess::~ChildProcess() {
  stop();
}

std::optional<int> ChildProcess::status() {
  int status = 0;
  if (!status_ && ::waitpid(process_, &status, WNOHANG) == process_)
    status_ = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
  return status_;
}

void ChildProcess::ask_to_end() {
  if (!status()) ::kill(process_, SIGTERM);
}

void ChildProcess::stop() {
  constexpr auto kStep = std::chrono::milliseconds(20);
  ask_to_end();
  for (auto waited = kStep * 0; !status(); waited += kStep) {
    if (waited >= std::chrono::seconds(10)) ::kill(process_, SIGKILL);
    std::this_thread::sleep_for(kStep);
  }
}

void ChildProcess::kill_group() const {
  ::kill(-process_, SIGKILL);
}

std::string ChildProcess::output() const {
  return read_file(log_);
}

}  // namespace frag
