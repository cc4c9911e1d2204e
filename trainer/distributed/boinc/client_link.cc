// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/client_link.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <string>

#include "frag/stop.h"
#include "libfrag/base/stop.h"

namespace frag::boinc {
namespace {

using Clock = std::chrono::steady_clock;

// The memory holds eight channels. The first byte of a channel is 1 while a message waits in it.
constexpr std::size_t kChannelBytes = 1024, kMemoryBytes = 8 * kChannelBytes;
enum Channel : std::size_t { control = 0, heartbeat = 4, status = 5 };

constexpr std::chrono::milliseconds kTick{100};
constexpr std::chrono::seconds kLongestSilence{30};
constexpr int kAborted = 194;  // the status that clients expect after <abort/>

std::atomic_ref<char> flag_of(char* memory, Channel channel) {
  return std::atomic_ref<char>(memory[channel * kChannelBytes]);
}

std::string take(char* memory, Channel channel) {
  if (flag_of(memory, channel).load() == 0) return "";
  const char* text = memory + channel * kChannelBytes + 1;
  std::string message(text, ::strnlen(text, kChannelBytes - 1));
  flag_of(memory, channel).store(0);
  return message;
}

char* map(const std::filesystem::path& path) {
  const int file = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
  if (file < 0) return nullptr;
  void* memory = MAP_FAILED;
  if (::lseek(file, 0, SEEK_END) >= static_cast<off_t>(kMemoryBytes))
    memory = ::mmap(nullptr, kMemoryBytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  ::close(file);
  return memory == MAP_FAILED ? nullptr : static_cast<char*>(memory);
}

double cpu_seconds() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

// Whether `ancestor` started this process, perhaps through scripts. True if /proc does not tell.
bool descends_from(int ancestor) {
  constexpr std::string_view kParent = "PPid:";
  for (int process = ::getppid(); process != ancestor;) {
    if (process <= 1) return false;
    std::ifstream facts("/proc/" + std::to_string(process) + "/status");
    std::string line;
    while (!line.starts_with(kParent))
      if (!std::getline(facts, line)) return true;
    process = std::stoi(line.substr(kParent.size()));
  }
  return true;
}

}  // namespace

ClientLink::ClientLink(const Slot& slot) : client_(::getppid()), cpu_before_(slot.cpu_seconds()) {
  // If the client died while this program was loading, the memory belongs to its successor.
  if (slot.client() != 0 && !descends_from(slot.client())) {
    request_stop();
    return;
  }
  memory_ = map(slot.folder() / "boinc_mmap_file");
  if (memory_ != nullptr) thread_ = std::thread([this] { run(); });
}

ClientLink::~ClientLink() {
  if (memory_ == nullptr) return;
  {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  changed_.notify_all();
  thread_.join();
  ::munmap(memory_, kMemoryBytes);
}

void ClientLink::report(double share, double saved) {
  share_ = share;
  if (saved > saved_) cpu_saved_ = cpu_before_ + cpu_seconds();
  saved_ = saved;
}

void ClientLink::wait_while_suspended() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return !suspended_ || stop_requested(); });
}

void ClientLink::run() {
  auto heard = Clock::now();
  std::unique_lock lock(mutex_);
  while (!changed_.wait_for(lock, kTick, [this] { return over_; })) {
    if (const std::string message = take(memory_, control); !message.empty()) obey(message);
    if (!take(memory_, heartbeat).empty()) heard = Clock::now();
    // After the client's death, its successor starts this program again in the same slot.
    if (::getppid() != client_ || Clock::now() - heard > kLongestSilence) request_stop();
    tell_progress();
    changed_.notify_all();
  }
}

void ClientLink::obey(const std::string& message) {
  const auto says = [&](const char* word) { return message.find(word) != std::string::npos; };
  if (says("<abort/>")) std::_Exit(kAborted);
  if (says("<quit/>")) request_stop();
  if (says("<suspend/>")) suspended_ = true;
  if (says("<resume/>")) suspended_ = false;
}

void ClientLink::tell_progress() {
  if (flag_of(memory_, status).load() != 0) return;  // the last message was not read yet
  std::snprintf(memory_ + status * kChannelBytes + 1, kChannelBytes - 1,
                "<current_cpu_time>%e</current_cpu_time>\n"
                "<checkpoint_cpu_time>%e</checkpoint_cpu_time>\n"
                "<fraction_done>%e</fraction_done>\n",
                cpu_before_ + cpu_seconds(), cpu_saved_.load(), share_.load());
  flag_of(memory_, status).store(1);
}

}  // namespace frag::boinc
