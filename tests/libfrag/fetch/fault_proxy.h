// SPDX-License-Identifier: Apache-2.0
//
// A proxy that damages a server's answers, as a network, a full disk or a faulty mirror might.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace frag::test {

enum class Fault {
  none,
  gone,     // refuses connections
  errors,   // answers 500
  busy,     // answers 503 with Retry-After: 0, every other connection
  cut,      // closes the connection within an answer
  stalled,  // stops within an answer and keeps the connection open
  slow,     // 1 KB per second
  lying,    // changes one byte of an answer
};
inline constexpr int kFaults = 8;

class FaultProxy {
 public:
  // Proxies 127.0.0.1:`port`. The fault occurs at byte seed mod `reach` of a connection's answer.
  // `carry` gets the size of each piece of an answer, and may delay it.
  FaultProxy(int port, Fault fault, std::uint64_t reach, std::uint64_t seed,
             std::function<void(std::size_t)> carry = {});
  ~FaultProxy();
  FaultProxy(const FaultProxy&) = delete;
  FaultProxy& operator=(const FaultProxy&) = delete;

  std::string url() const { return "http://127.0.0.1:" + std::to_string(port_); }

 private:
  void accept_all();
  void serve(int client, std::uint64_t number);
  void refuse(int client, const char* head) const;
  // Sends the next bytes of an answer, after `sent` earlier ones; false if the connection must end.
  bool pass(int client, char* piece, std::size_t size, std::uint64_t sent, std::uint64_t at);
  void wait_for_end() const;

  const int server_port_;
  const Fault fault_;
  const std::uint64_t reach_, seed_;
  const std::function<void(std::size_t)> carry_;
  int listener_ = -1;
  int port_ = 0;
  std::atomic<bool> over_{false};
  std::vector<std::thread> connections_;  // used by the accepting thread only
  std::thread acceptor_;
};

}  // namespace frag::test
