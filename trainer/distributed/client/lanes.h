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

// A download in progress, whose byte ranges may arrive in any order.
struct ArrivingFile {
  std::string bytes;  // has the size of the whole file
  std::vector<http::ByteRange> missing;
  std::string tag = {};  // its ETag, once a part has arrived
};

struct LeavingFile {  // a file to upload
  std::uint64_t size = 0;
  http::ReadAt read;  // returns a range of the file; any thread may call it
  std::function<void(std::uint64_t)> count = {};  // gets each count of bytes that the server took
};

// Wraps `bytes` as a file to upload. `bytes` must outlive the result.
LeavingFile leaving(const std::string& bytes);

class Lanes {
 public:
  explicit Lanes(http::ClientOptions options);

  // The first connection, which also serves ordinary requests.
  http::Client& first() { return clients_.front(); }

  // Sets the number of connections (default: 1). With more, the server must take uploads in pieces.
  void allow(int connections);
  std::size_t allowed() const { return allowed_; }

  void set_bearer_token(const std::string& token);
  // Sets the test that cancels requests. Several threads may call `cancelled` at once.
  void set_cancelled(const std::function<bool()>& cancelled);

  // Calls use(i, connection) for each i below `count` in parallel, each with its own connection.
  // Waits for all, and then rethrows the exception of the lowest i, if any.
  void on_each(std::size_t count, const std::function<void(std::size_t, http::Client&)>& use);

  // Starts a download by fetching up to `wanted` bytes; fill() gets the rest. Errc::bad_input if
  // the file has over `most` bytes. HTTP errors as Answer::expect_ok(), with `what` in messages.
  ArrivingFile begin(const std::string& url, std::uint64_t wanted, std::uint64_t most,
                     const std::string& what);
  // Downloads the ranges file.missing in parallel. What has arrived stays in `file` if this throws.
  void fill(const std::string& url, ArrivingFile& file, const std::string& what);

  // Uploads `file` with PUT, and returns the final answer or a refusal. With `resumes`, first asks
  // with HEAD for the Upload-Offset. Errc::unavailable if the server has lost a piece.
  http::Answer put(const std::string& url, const LeavingFile& file, bool resumes);

 private:
  http::ClientOptions options_;
  std::deque<http::Client> clients_;
  std::size_t allowed_ = 1;
};

}  // namespace frag::trainer
