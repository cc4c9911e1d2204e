// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/connection.h"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <initializer_list>
#include <mutex>

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"
#include "libfrag/base/text.h"

namespace frag::http {
namespace {

using Clock = std::chrono::steady_clock;

std::atomic<std::uint64_t> all_received{0}, all_sent{0};

// The file that the first of the variables with a value names; empty if there is none. `option`
// sets the first variable.
std::string file_from(const std::string& option, std::initializer_list<const char*> variables) {
  for (const char* name : variables) {
    const std::string file = environment(name);
    if (file.empty()) continue;
    if (!std::filesystem::exists(file) || std::filesystem::is_directory(file))
      throw Error(Errc::not_found, file + ": no such file; see " + option + " and $" + name);
    return file;
  }
  return "";
}

// libcurl itself only knows the place on the system that it was built on.
std::string system_authorities() {
  for (const char* path : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                           "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                           "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    std::error_code ignored;
    if (std::filesystem::exists(path, ignored)) return path;
  }
  return "";
}

// A server might give up a slower connection.
constexpr std::int64_t kLeastRate = 10'000;

std::uint64_t rate_limit() {
  const std::string text = environment("FRAG_LIMIT_RATE");
  if (text.empty()) return 0;
  const auto rate = parse_integer(text);
  if (!rate || *rate < kLeastRate) {
    throw Error(Errc::usage,
                "--limit-rate or $FRAG_LIMIT_RATE is " + text +
                    "; the least is 10000 (bytes per second), and the variable takes no unit");
  }
  return static_cast<std::uint64_t>(*rate);
}

}  // namespace

const Connection& connection() {
  static const Connection shared = [] {
    Connection found{file_from("--ca-file", {"SSL_CERT_FILE", "CURL_CA_BUNDLE"}),
                     file_from("--cert", {"FRAG_CERT"}), file_from("--key", {"FRAG_KEY"}),
                     rate_limit()};
    if (!found.key.empty() && found.certificate.empty())
      throw Error(Errc::usage, found.key + " is a key without a certificate; add --cert FILE");
    if (found.authorities.empty()) {
      found.authorities = system_authorities();
      found.authorities_folder = environment("SSL_CERT_DIR");
    }
    return found;
  }();
  return shared;
}

Moved moved_so_far() {
  return {all_received, all_sent};
}

void count_moved(std::uint64_t received, std::uint64_t sent) {
  all_received += received;
  all_sent += sent;
}

std::chrono::nanoseconds pause_after(std::uint64_t bytes) {
  count_moved(bytes, 0);
  const std::uint64_t rate = connection().rate;
  if (rate == 0) return {};
  static std::mutex mutex;
  static Clock::time_point due;  // when all bytes so far are allowed
  const auto cost = std::chrono::duration_cast<Clock::duration>(
      std::chrono::duration<double>(static_cast<double>(bytes) / static_cast<double>(rate)));
  const std::lock_guard lock(mutex);
  const auto now = Clock::now();
  due = std::max(due, now) + cost;
  return due - now;
}

}  // namespace frag::http
