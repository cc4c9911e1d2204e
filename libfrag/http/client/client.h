// SPDX-License-Identifier: Apache-2.0
//
// An HTTP client on libcurl for answers that fit in memory; see download.h for larger bodies.
//
// Reading requests follow up to 10 redirects. Without a bearer token, ~/.netrc applies.
//
// A Client keeps its connections open between calls. It belongs to one thread: make one per thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/json.h"
#include "libfrag/http/client/answer.h"

namespace frag::http {

class RateLimits;

struct ClientOptions {
  std::chrono::milliseconds connect_timeout{5000};
  // The transfer fails if no bytes move for this long. Must exceed the longest poll the server
  // holds.
  std::chrono::seconds stall_timeout{30};
  std::string bearer_token;  // sent as "Authorization: Bearer" unless empty
  // Called at least ten times per second during a request of Client. Once it returns true, the
  // request ends with Errc::interrupted.
  std::function<bool()> cancelled{};
  // If set, a Downloader waits when a server limits requests, and then repeats its request.
  std::shared_ptr<RateLimits> limits{};
  // The only certificate to trust, from an invitation, in PEM; empty: those of connection.h.
  std::string authority{};
  // A file of certificates instead of that of connection.h.
  std::string authorities_file{};
};

// Thrown when a server sends more than was asked for.
class TooMuch : public Error {
 public:
  explicit TooMuch(const std::string& message) : Error(Errc::bad_input, message) {}
};

// A body that may take several attempts to receive.
struct PartialBody {
  std::string bytes;  // received so far, from `first` on
  std::string tag;    // the ETag of the body that the bytes belong to
  // The part of the body that is wanted; a count of 0 stands for all from `first` on.
  std::uint64_t first = 0, count = 0;
};

class Client {
 public:
  static constexpr std::uint64_t kMostAnswer = std::uint64_t{32} << 20;

  explicit Client(ClientOptions options = {});
  ~Client();
  Client(Client&&) noexcept;
  Client& operator=(Client&&) noexcept;

  void set_bearer_token(std::string token);
  // Replaces the cancellation check.
  void set_cancelled(std::function<bool()> cancelled);

  // Returns any status as an Answer; throws Errc::unavailable, naming the URL, if no answer came,
  // and TooMuch if its body has more than kMostAnswer bytes. `header_lines` are of the form
  // "Name: value".
  Answer get(const std::string& url, const std::vector<std::string>& header_lines = {});
  Answer head(const std::string& url);
  // Requests the rest of a body by Range and If-Range and appends it to `partial`. If the server
  // now has another body (200 instead of 206), `partial` starts over with all of that one. Bytes
  // that arrived stay in `partial` even if this throws. Bodies of other statuses go into the
  // Answer. TooMuch if the body has more than `most` bytes, or more than kMostAnswer without
  // stating it.
  Answer get_rest(const std::string& url, PartialBody& partial, std::uint64_t most);
  Answer post_json(const std::string& url, const Json& body);
  Answer remove(const std::string& url);  // DELETE
  Answer put(const std::string& url, std::string_view body,
             const std::vector<std::string>& header_lines = {});

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag::http
