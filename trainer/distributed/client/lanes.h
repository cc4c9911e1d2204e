// SPDX-License-Identifier: Apache-2.0
//
// Moves large files to and from one server over several connections, which stay open.
//
// TCP takes each lost packet for congestion. With 1 % of loss and a round trip of 60 ms, one
// connection therefore carries 2.4 Mbit/s, however fast the link is. A transfer that breaks
// continues where it stopped when it is tried again.
//
// Belongs to one thread, and throws as http::Client.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/http/client/client.h"
#include "libfrag/http/ranges.h"

namespace frag::trainer {

// A file that arrives in any order.
struct ArrivingFile {
  std::string bytes;  // has the size of the whole file
  std::vector<http::ByteRange> missing;
  std::string tag = {};  // its ETag, once a part has arrived
};

struct LeavingFile {
  std::uint64_t size = 0;
  http::ReadAt read;                              // any thread
  std::function<void(std::uint64_t)> count = {};  // gets its bytes as the server takes them
};

// `bytes` must outlive it.
LeavingFile leaving(const std::string& bytes);

class Lanes {
 public:
  explicit Lanes(http::ClientOptions options);

  // For all other requests.
  http::Client& first() { return clients_.front(); }

  // There is one until this is called. With more, the server must take uploads in pieces.
  void allow(int connections);
  std::size_t allowed() const { return allowed_; }

  void set_bearer_token(const std::string& token);
  // Several threads may call it at once.
  void set_cancelled(const std::function<bool()>& cancelled);

  // Calls `use` with each number below `count` and a connection of its own, all at once. Throws the
  // first exception when all have ended.
  void on_each(std::size_t count, const std::function<void(std::size_t, http::Client&)>& use);

  // A file of which the first bytes have arrived, as many as were wanted if it has that many.
  // Errc::bad_input if it has more than `most`. Statuses are thrown as by Answer::expect_ok().
  ArrivingFile begin(const std::string& url, std::uint64_t wanted, std::uint64_t most,
                     const std::string& what);
  // Fetches what is missing. What has arrived stays in `file` even if this throws.
  void fill(const std::string& url, ArrivingFile& file, const std::string& what);

  // Sends the file with PUT, and returns the answer about all of it, or the first refusal. With
  // `resumes`, it first asks with HEAD for the Upload-Offset. Errc::unavailable if the server has
  // lost a part.
  http::Answer put(const std::string& url, const LeavingFile& file, bool resumes);

 private:
  http::ClientOptions options_;
  std::deque<http::Client> clients_;
  std::size_t allowed_ = 1;
};

}  // namespace frag::trainer
