// SPDX-License-Identifier: Apache-2.0
#include "trainer/commands/standard_input.h"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <string_view>
#include <thread>

#include "frag/stop.h"
#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"

namespace frag::trainer {
namespace {

// What has been read and not yet taken. If that is nothing, it waits for more; empty at the end.
std::string_view& waiting_input() {
  constexpr int kMilliseconds = 200;
  static std::array<char, 65'536> buffer;
  static std::string_view waiting;
  while (waiting.empty()) {
    throw_if_stopped();
    pollfd input{STDIN_FILENO, POLLIN, 0};
    if (::poll(&input, 1, kMilliseconds) <= 0) continue;
    const ssize_t count = ::read(STDIN_FILENO, buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) break;
    waiting = {buffer.data(), static_cast<std::size_t>(count)};
  }
  return waiting;
}

}  // namespace

std::optional<std::string> next_input_line() {
  for (std::string line;;) {
    std::string_view& waiting = waiting_input();
    if (waiting.empty()) return std::nullopt;
    const std::size_t end = waiting.find('\n');
    line += waiting.substr(0, end);
    waiting.remove_prefix(end == std::string_view::npos ? waiting.size() : end + 1);
    if (end != std::string_view::npos) return line;
  }
}

// A pipe without a reader reports an error, whichever events are asked for.
void end_with_reader_of_output() {
  std::thread([] {
    pollfd output{STDOUT_FILENO, 0, 0};
    while (::poll(&output, 1, -1) < 0) {
      if (errno != EINTR) return;
    }
    request_stop();
    std::this_thread::sleep_for(std::chrono::seconds(2));
    std::_Exit(EXIT_FAILURE);
  }).detach();
}

void read_input(std::span<std::uint8_t> bytes) {
  while (!bytes.empty()) {
    std::string_view& waiting = waiting_input();
    if (waiting.empty()) throw Error(Errc::bad_input, "standard input ends within an array");
    const std::size_t count = waiting.copy(reinterpret_cast<char*>(bytes.data()), bytes.size());
    waiting.remove_prefix(count);
    bytes = bytes.subspan(count);
  }
}

}  // namespace frag::trainer
