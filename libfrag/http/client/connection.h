// SPDX-License-Identifier: Apache-2.0
//
// How this process connects to all servers.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace frag::http {

// Taken from the environment when it is first needed.
struct Connection {
  std::string authorities;  // SSL_CERT_FILE, CURL_CA_BUNDLE, or the system's file; empty: none
  std::string certificate;  // FRAG_CERT, which servers may ask for; empty: none
  std::string key;          // FRAG_KEY; empty: in the file of the certificate
  std::uint64_t rate = 0;   // FRAG_LIMIT_RATE in bytes per second, over all connections; 0: any
  // SSL_CERT_DIR, if no variable names a file; empty: none.
  std::string authorities_folder{};
};

// Errc::usage for an invalid rate; Errc::not_found, naming the variable, if a file does not exist.
const Connection& connection();

// Counts received bytes, and returns how long to wait before more may be received. Thread-safe.
std::chrono::nanoseconds pause_after(std::uint64_t bytes);

// The bytes of all files that this process has received and sent. Thread-safe.
struct Moved {
  std::uint64_t received = 0, sent = 0;
};
Moved moved_so_far();
void count_moved(std::uint64_t received, std::uint64_t sent);

}  // namespace frag::http
