// SPDX-License-Identifier: Apache-2.0
//
// An HTTP/1.1 server on CivetWeb that only deals in Request and Response.
//
// One thread per connection; the handler is called from many threads at once. It never sees a
// socket, and its exceptions become responses. Connections over the limits get 503 with
// Retry-After. Plain HTTP only: TLS is the job of a proxy (docs/explanation/architecture.md).
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/http/message.h"
#include "libfrag/http/server/connections.h"

namespace frag::http {

// An answered request, for logs and metrics. Valid during the call only.
struct Exchange {
  const Request& request;  // empty if the bytes were not HTTP
  std::string target;      // path and query as received
  std::string version;     // "1.1"
  int status = 0;
  std::uint64_t bytes = 0;  // of the body, as far as it was sent
  double seconds = 0;       // from the request's head to the end of the body
  bool broken_off = false;  // the client disconnected, or writing the body failed
};

struct ServerOptions {
  std::string host = "127.0.0.1";
  int port = 0;  // 0: any free port
  // Connections served at once if `limits` sets none; one more waits in the listener's queue.
  int threads = 64;
  // Connection limits. If set, the number of threads follows from them.
  ConnectionLimits limits;
  int queue = 128;  // accepted connections that may wait for a thread
  // Paths that are also answered beyond the limits.
  std::vector<std::string> always = {"/healthz", "/readyz", "/metrics"};
  // How long a peer may take to send its request head, or to accept a write, before it is dropped.
  std::chrono::milliseconds timeout{30000};
  // Called after each answer, from many threads at once; must not throw.
  std::function<void(const Exchange&)> done;
};

// The largest number of sockets that a server with connection limits opens.
int most_sockets(const ServerOptions& options);

class Server {
 public:
  // Listens when the constructor returns. Errc::unavailable, with the reason, if it cannot.
  Server(const ServerOptions& options, std::function<Response(Request&)> handler);
  // Accepts no new connections and waits until current requests are finished.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  int port() const;
  // "http://127.0.0.1:41234"
  std::string url() const;
  Connections::Stats connections() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// True for addresses that only the local host can reach: 127.0.0.0/8, ::1, localhost.
bool is_loopback(const std::string& host);

}  // namespace frag::http
