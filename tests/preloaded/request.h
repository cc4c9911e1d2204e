// SPDX-License-Identifier: Apache-2.0
//
// What the preloaded trainer and its stand-ins agree on. README.md explains both.
//
// A request is one message with the arguments and the environment. Each word has a mark before it,
// and a zero after it. The message carries the three standard streams and the current folder.
// Two integers answer it: the process that runs the command, and later its status from waitpid().
#pragma once

#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <string_view>

namespace frag::preloaded {

// Holds the trainer's process number. Without this variable, every start is a real one.
constexpr const char* kVariable = "FRAG_PRELOADED_TRAINER";
constexpr char kArgument = 'a', kSetting = 'e';
constexpr std::size_t kLongestRequest = 1 << 17;

using Files = std::array<int, 4>;

// A message of sendmsg() or recvmsg(), with room for the files.
struct Message {
  explicit Message(std::string& words) : text{words.data(), words.size()} {}
  Message(const Message&) = delete;
  Message& operator=(const Message&) = delete;

  iovec text;
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(Files))> room{};
  msghdr header{nullptr, 0, &text, 1, room.data(), room.size(), 0};
};

// What a fork would take from the trainer, although a real start takes it from the caller: the
// variables that libraries read while they load, and the rights and limits of the process.
inline std::string inheritance(const std::filesystem::path& program) {
  const auto starts = [](std::string_view text, std::initializer_list<std::string_view> ways) {
    for (const std::string_view start : ways)
      if (text.starts_with(start)) return true;
    return false;
  };
  std::set<std::string> facts;
  for (char** setting = environ; *setting != nullptr; ++setting) {
    if (starts(*setting, {"ATEN_", "DNNL_", "GLIBC_", "GOMP_", "LD_", "MALLOC_", "MKL_", "OMP_",
                          "ONEDNN_", "OPENBLAS_", "OPENCV_"}))
      facts.insert(*setting);
  }
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (starts(line, {"Cpus_allowed:", "Gid:", "NoNewPrivs:", "TracerPid:", "Uid:", "Umask:"}))
      facts.insert(line);
  }
  std::ostringstream text;
  for (const std::string& fact : facts) text << fact << '\n';
  std::error_code unknown;
  text << std::filesystem::canonical(program, unknown) << ::getpriority(PRIO_PROCESS, 0)
       << std::filesystem::read_symlink("/proc/self/ns/mnt", unknown)
       << std::ifstream("/proc/self/limits").rdbuf();
  return text.str();
}

// The trainer's abstract socket. A caller with another inheritance, or in another network
// namespace, finds nothing there.
inline sockaddr_un address_of(const std::string& trainer, const std::filesystem::path& program) {
  const std::size_t digest = std::hash<std::string>()(inheritance(program));
  const std::string name = "libfrag-trainer-" + trainer + "-" + std::to_string(digest);
  sockaddr_un address{AF_UNIX, {}};
  name.copy(address.sun_path + 1, sizeof address.sun_path - 1);
  return address;
}

}  // namespace frag::preloaded
