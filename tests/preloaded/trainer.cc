// SPDX-License-Identifier: Apache-2.0
//
// A library for LD_PRELOAD, which turns `fragtrain-learn TEST...` into the preloaded trainer. Once
// LibTorch is loaded, it runs the test, and calls the program's main() in a fork for each request.
#include <dlfcn.h>
#include <poll.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <vector>

#include "tests/preloaded/request.h"

namespace frag::preloaded {
namespace {

using Main = int (*)(int, char**, char**);
Main g_main = nullptr;
constexpr int kMostInherited = 1024;

template <class Result>
Result checked(Result result, const char* what) {
  if (result >= 0) return result;
  std::perror(what);
  std::_Exit(EXIT_FAILURE);
}

// Waits until the process has ended or the socket is readable. Returns true in the second case.
bool calls_before_end(int socket, pid_t process) {
  const int end = static_cast<int>(checked(::syscall(SYS_pidfd_open, process, 0), "pidfd_open"));
  std::array<pollfd, 2> events{{{socket, POLLIN, 0}, {end, POLLIN, 0}}};
  checked(TEMP_FAILURE_RETRY(::poll(events.data(), events.size(), -1)), "poll");
  ::close(end);
  return events[1].revents == 0;
}

int status_of(pid_t process) {
  int status = 0;
  checked(::waitpid(process, &status, 0), "waitpid");
  return status;
}

[[noreturn]] void run_command(std::string& words, const Files& files) {
  for (int stream = 0; stream < 3; ++stream) checked(::dup2(files.at(stream), stream), "dup2");
  checked(::fchdir(files.back()), "fchdir");
  for (const int file : files) ::close(file);
  std::vector<char*> arguments;
  ::clearenv();
  for (std::size_t at = 0; at < words.size(); at = words.find('\0', at) + 1) {
    if (words[at] == kArgument) arguments.push_back(&words[at + 1]);
    if (words[at] == kSetting) ::putenv(&words[at + 1]);
  }
  const int count = static_cast<int>(arguments.size());
  arguments.push_back(nullptr);
  std::exit(g_main(count, arguments.data(), environ));
}

// Runs the command of one request. If the stand-in is killed, so is the command.
[[noreturn]] void answer(int link) {
  std::string words(kLongestRequest, '\0');
  Message message(words);
  const ssize_t size = ::recvmsg(link, &message.header, 0);
  if (size <= 0) std::_Exit(EXIT_SUCCESS);
  const cmsghdr* passed = CMSG_FIRSTHDR(&message.header);
  if (passed == nullptr) std::_Exit(EXIT_FAILURE);
  words.resize(size);
  Files files{};
  std::memcpy(files.data(), CMSG_DATA(passed), sizeof files);

  const pid_t command = checked(::fork(), "fork");
  if (command == 0) {
    ::close(link);
    run_command(words, files);
  }
  for (const int file : files) ::close(file);
  ::send(link, &command, sizeof command, MSG_NOSIGNAL);
  if (calls_before_end(link, command)) ::kill(command, SIGKILL);
  const int status = status_of(command);
  ::send(link, &status, sizeof status, MSG_NOSIGNAL);
  std::_Exit(EXIT_SUCCESS);
}

// Any user can reach an abstract socket.
bool is_of_this_user(int link) {
  ucred caller{};
  socklen_t size = sizeof caller;
  return ::getsockopt(link, SOL_SOCKET, SO_PEERCRED, &caller, &size) == 0 &&
         caller.uid == ::geteuid();
}

int serve(int, char** arguments, char**) {
  const std::string name = std::to_string(::getpid());
  ::setenv(kVariable, name.c_str(), 1);
  ::setenv("LD_PRELOAD", FRAG_STAND_IN, 1);
  const sockaddr_un address = address_of(name, "/proc/self/exe");
  const int door = checked(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0), "socket");
  checked(::bind(door, reinterpret_cast<const sockaddr*>(&address), sizeof address), "bind");
  checked(::listen(door, SOMAXCONN), "listen");

  const pid_t test = checked(::fork(), "fork");
  if (test == 0) {
    // ctest leaves its log open, which would force real starts.
    for (int file = STDERR_FILENO + 1; file < kMostInherited; ++file) ::close(file);
    checked(::execvp(arguments[1], arguments + 1), arguments[1]);
  }
  std::vector<pid_t> answering;
  const auto forget_ended = [&answering] {
    std::erase_if(answering, [](pid_t one) { return ::waitpid(one, nullptr, WNOHANG) != 0; });
  };
  while (calls_before_end(door, test)) {
    const int link = checked(::accept4(door, nullptr, nullptr, SOCK_CLOEXEC), "accept");
    if (is_of_this_user(link) && answering.emplace_back(checked(::fork(), "fork")) == 0) {
      ::close(door);
      answer(link);
    }
    ::close(link);
    forget_ended();
  }
  const int status = status_of(test);
  forget_ended();
  std::_Exit(WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_FAILURE);
}

}  // namespace
}  // namespace frag::preloaded

// glibc's function that calls main(), after the libraries' constructors.
extern "C" int __libc_start_main(  // NOLINT(readability-identifier-naming)
    frag::preloaded::Main main, int count, char** arguments, void (*begin)(), void (*end)(),
    void (*unload)(), void* stack) {
  frag::preloaded::g_main = main;
  const auto start =
      reinterpret_cast<decltype(&__libc_start_main)>(::dlsym(RTLD_NEXT, "__libc_start_main"));
  return start(frag::preloaded::serve, count, arguments, begin, end, unload, stack);
}
