// SPDX-License-Identifier: Apache-2.0
//
// A library for LD_PRELOAD. When fragtrain is about to become fragtrain-learn, it has the preloaded
// trainer run the command instead, and ends as that command ends.
#include <fcntl.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "tests/preloaded/request.h"

namespace frag::preloaded {
namespace {

pid_t g_command = 0;

// A request carries only the standard streams, and a fork cannot share a terminal's signals.
bool has_plain_files() {
  int inherited = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd")) {
    const int file = std::stoi(entry.path().filename());
    if ((::fcntl(file, F_GETFD) & FD_CLOEXEC) != 0) continue;
    if (file > STDERR_FILENO || ::isatty(file) != 0) return false;
    ++inherited;
  }
  return inherited == 3;
}

bool send_request(int link, char* const* arguments) {
  std::string words;
  for (; *arguments != nullptr; ++arguments) words += kArgument + std::string(*arguments) + '\0';
  for (char** one = environ; *one != nullptr; ++one) words += kSetting + std::string(*one) + '\0';
  if (words.size() > kLongestRequest) return false;
  const Files files{STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, ::open(".", O_PATH | O_CLOEXEC)};
  Message message(words);
  cmsghdr* rights = CMSG_FIRSTHDR(&message.header);
  rights->cmsg_len = CMSG_LEN(sizeof files);
  rights->cmsg_level = SOL_SOCKET;
  rights->cmsg_type = SCM_RIGHTS;
  std::memcpy(CMSG_DATA(rights), files.data(), sizeof files);
  return ::sendmsg(link, &message.header, MSG_NOSIGNAL) > 0;
}

int next_answer(int link) {
  int answer = 0;
  if (TEMP_FAILURE_RETRY(::read(link, &answer, sizeof answer)) != sizeof answer) std::abort();
  return answer;
}

// Returns only if the command needs a real start.
void stand_in(const char* trainer, const char* program, char* const* arguments) {
  if (!has_plain_files()) return;
  const sockaddr_un address = address_of(trainer, program);
  const int link = ::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
  if (::connect(link, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) return;
  // Until the command is known, a signal must end this process, as it would end a real start.
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, SIG_DFL);
  if (!send_request(link, arguments)) return;
  g_command = next_answer(link);
  for (const int signal : {SIGINT, SIGTERM})
    std::signal(signal, [](int caught) { ::kill(g_command, caught); });
  const int status = next_answer(link);
  if (WIFSIGNALED(status)) {
    std::signal(WTERMSIG(status), SIG_DFL);
    std::raise(WTERMSIG(status));
  }
  std::_Exit(WEXITSTATUS(status));
}

}  // namespace
}  // namespace frag::preloaded

extern "C" int execv(const char* program, char* const* arguments) noexcept {
  const char* trainer = std::getenv(frag::preloaded::kVariable);
  if (trainer != nullptr && std::string_view(program).ends_with("/fragtrain-learn"))
    frag::preloaded::stand_in(trainer, program, arguments);
  return ::execve(program, arguments, environ);
}
