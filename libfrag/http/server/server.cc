// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/server/server.h"

#include <arpa/inet.h>
#include <civetweb.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstring>
#include <future>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string_view>
#include <system_error>
#include <thread>

#include "libfrag/http/server/exchange_io.h"

namespace frag::http {
namespace {

using Clock = std::chrono::steady_clock;

// Threads beyond the limits, for connections that are about to be refused.
constexpr int kSpareThreads = 8;

// Offset of mg_request_info within a connection. CivetWeb sets the peer's address before
// init_connection, but exposes the info only with a request, and the limits are for peers that
// never send one. The first request of the process (probe()) therefore measures the offset.
std::atomic<std::ptrdiff_t> g_info_at{0};

const mg_request_info* early_info(const mg_connection* connection) {
  const std::ptrdiff_t at = g_info_at.load();
  if (at == 0) return nullptr;
  return reinterpret_cast<const mg_request_info*>(reinterpret_cast<const char*>(connection) + at);
}

void learn_info_place(const mg_connection* connection, const mg_request_info* info) {
  g_info_at.store(reinterpret_cast<const char*>(info) - reinterpret_cast<const char*>(connection));
}

// Time for the rest of a body that the handler did not read. A client that is still sending when
// the connection closes may lose the answer.
constexpr std::chrono::seconds kLinger{2};
constexpr std::chrono::milliseconds kOverduePause{100};

// The path of the server's one request to itself; see g_info_at.
constexpr const char* kProbePath = "/.well-known/libfrag-probe";

Response too_many() {
  return problem_of(
      try_later("this server has reached its connection limit, in total or for this address", 2));
}

// The last line that CivetWeb has logged on this thread.
thread_local std::string g_complaint;

bool is_ipv6(const std::string& host) {
  return host.find(':') != std::string::npos;
}

using SocketAddress = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

// Null if `host` is neither an address nor the name of one in IPv4.
SocketAddress socket_address(const std::string& host, int port) {
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_family = is_ipv6(host) ? AF_INET6 : AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  ::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &wanted, &found);
  return {found, ::freeaddrinfo};
}

// CivetWeb keeps the system's reason to itself, so this tries the address again.
std::string why_not_listening(const std::string& host, int port) {
  const SocketAddress address = socket_address(host, port);
  if (!address) return "that is no IP address, nor a name with one in IPv4; correct --host";
  if (is_ipv6(host) && mg_check_feature(MG_FEATURES_IPV6) == 0) {
    return "this system's CivetWeb library was built without IPv6; give --host an IPv4 address, "
           "or listen on 127.0.0.1 behind nginx, which takes both kinds";
  }
  const int fd = ::socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
  if (fd >= 0) ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const int error = fd >= 0 && ::bind(fd, address->ai_addr, address->ai_addrlen) == 0 ? 0 : errno;
  if (fd >= 0) ::close(fd);
  if (error == EADDRINUSE) return "the port is in use; choose another with --port";
  if (error == EACCES) return "this user may not use that port; choose one above 1023 with --port";
  if (error == EADDRNOTAVAIL) return "this machine does not have that address; correct --host";
  return error == 0 ? g_complaint : std::generic_category().message(error);
}

}  // namespace

struct Server::Impl {
  ServerOptions options;
  std::function<Response(Request&)> handler;
  std::unique_ptr<Connections> connections;
  mg_context* context = nullptr;
  int port = 0;
  std::jthread overdue;  // ends bodies whose time is over

  // User data of a CivetWeb connection.
  struct Peer {
    Connections::Handle connection;
    mutable bool is_closing = false;  // after this answer, so it need not be dropped
  };

  static Impl* of(const mg_connection* connection) {
    return static_cast<Impl*>(mg_get_user_data(mg_get_context(connection)));
  }
  static Peer* peer_of(const mg_connection* connection) {
    return static_cast<Peer*>(mg_get_user_connection_data(connection));
  }

  static int on_open(const mg_connection* connection, void** data) {
    Impl* self = of(connection);
    const mg_request_info* info = early_info(connection);
    if (info == nullptr) return 0;
    const auto handle = self->connections->open(info->remote_addr, info->remote_port);
    *data = new Peer{handle};
    if (handle->place == Connections::Place::refused) {
      const std::string refusal = as_bytes(too_many());
      mg_write(const_cast<mg_connection*>(connection), refusal.data(), refusal.size());
      self->connections->drop(handle);
    }
    return 0;
  }

  static void on_closed(const mg_connection* connection) {
    const Peer* peer = peer_of(connection);
    if (peer == nullptr) return;
    of(connection)->connections->close(peer->connection);
    delete peer;
  }

  // Debian's CivetWeb gives its threads 100 KiB of stack, too little for decoders and some
  // handlers. Each request therefore runs on a thread with a full stack, at a cost of some 20
  // microseconds.
  static int on_request(mg_connection* connection) {
    const mg_request_info* info = mg_get_request_info(connection);
    const bool first = g_info_at.load() == 0;
    learn_info_place(connection, info);
    if (first && info->local_uri != nullptr && std::string_view(info->local_uri) == kProbePath) {
      send_response(connection, {}, Response::text("ok\n"), true, true);
      return 200;
    }
    const Peer* peer = peer_of(connection);
    Impl* self = of(connection);
    if (peer != nullptr) self->connections->set_state(peer->connection, Connections::State::busy);
    int status = 503;
    try {
      std::thread([&] { status = self->answer(connection, peer); }).join();
    } catch (const std::system_error&) {
      send_problem(connection, status, "cannot start a thread for this request; try again later");
    }
    if (peer != nullptr && !peer->is_closing)
      self->connections->set_state(peer->connection, Connections::State::idle);
    return status;
  }

  int answer(mg_connection* connection, const Peer* peer) {
    const Clock::time_point start = Clock::now();
    const mg_request_info* info = mg_get_request_info(connection);
    const std::string version = info->http_version == nullptr ? "" : info->http_version;
    const bool within = peer == nullptr || peer->connection->place == Connections::Place::regular;
    BodyProgress body;
    Request request;
    Response response;
    bool close = true;  // bytes that are not a request may hide another one after them
    try {
      request = read_request(connection, *info);
      watch_body(request, peer, &body);
      close = !within;
      const bool always =
          std::count(options.always.begin(), options.always.end(), request.path) > 0;
      if (!within && !always) connections->count_refused();
      response = within || always ? handler(request) : too_many();
    } catch (const std::exception& error) {
      response = problem_of(error);
    }
    // A client that waits for "100 Continue" may send its body after this answer, or not.
    close = close || (!body.begun && !body.ended && request.header("expect"));
    // Closing with a body unread could destroy the answer.
    if (peer != nullptr && body.ended && !connections->may_keep()) close = peer->is_closing = true;
    const Sent sent = send_response(connection, request, response, version == "1.0", close);
    if (!close && !body.ended && !sent.broken_off) skip_body(connection, request);
    if (options.done) {
      const std::string query =
          info->query_string == nullptr ? "" : std::string("?") + info->query_string;
      const char* path = info->request_uri == nullptr ? "" : info->request_uri;
      const double seconds = std::chrono::duration<double>(Clock::now() - start).count();
      options.done(
          {request, path + query, version, response.status, sent.bytes, seconds, sent.broken_off});
    }
    return response.status;
  }

  // How far the handler has read the body.
  struct BodyProgress {
    bool begun = false, ended = false;
  };

  // Lets handlers limit the time of the body. `progress` must outlive the request.
  void watch_body(Request& request, const Peer* peer, BodyProgress* progress) const {
    const auto limit = [this, peer](std::optional<std::chrono::milliseconds> time) {
      if (peer != nullptr) connections->limit_body(peer->connection, time);
    };
    request.limit_body = limit;
    progress->ended = request.header("content-length").value_or("0") == "0" &&
                      !request.header("transfer-encoding");
    request.body = [limit, progress, inner = std::move(request.body)](char* buffer,
                                                                      std::size_t capacity) {
      progress->begun = true;
      const std::size_t got = inner(buffer, capacity);
      if (got > 0) return got;
      progress->ended = true;
      limit(std::nullopt);
      return got;
    };
  }

  // Reads what the handler left of the body, so that another request can follow. Closes the
  // connection if the body does not end soon.
  static void skip_body(mg_connection* connection, const Request& request) {
    const Clock::time_point until = Clock::now() + kLinger;
    std::string ignored(65536, '\0');
    request.limit_body(kLinger);
    try {
      while (Clock::now() < until)
        if (request.body(ignored.data(), ignored.size()) == 0) return;
    } catch (const std::exception&) {
      // The connection closes below.
    }
    mg_disable_connection_keep_alive(connection);
  }

  // Errors that CivetWeb detects itself (malformed heads, unknown methods) are problem+json too.
  // Its own buffers have used most of the small stack by then, so this also takes a thread.
  static int on_error(mg_connection* connection, int status, const char* message) {
    try {
      return std::async(std::launch::async, send_problem, connection, status, message).get();
    } catch (const std::system_error&) {
      return send_problem(connection, status, message);
    }
  }

  static int send_problem(mg_connection* connection, int status, const char* message) {
    Request request;
    request.method = "GET";
    const Response response = Response::problem(status, message == nullptr ? "" : message);
    const Sent sent = send_response(connection, request, response, true);
    const Impl* self = of(connection);
    if (self->options.done)
      self->options.done({request, "", "", response.status, sent.bytes, 0, sent.broken_off});
    return sent.broken_off ? 1 : 0;
  }

  static int on_access(const mg_connection*, const char*) { return 1; }
  static int on_log(const mg_connection*, const char* line) {
    g_complaint = line;
    return 1;
  }

  // Connects to this server's own port; returns -1 on failure. 0.0.0.0 and :: lead to loopback.
  int connect_to_self(int flags) const {
    const SocketAddress address = socket_address(options.host, port);
    const int fd =
        address ? ::socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC | flags, 0) : -1;
    if (fd >= 0) {
      [[maybe_unused]] const int ignored = ::connect(fd, address->ai_addr, address->ai_addrlen);
    }
    return fd;
  }

  void knock() const {
    const int fd = connect_to_self(SOCK_NONBLOCK);
    if (fd >= 0) ::close(fd);
  }

  // Sends one request to this server, so that the limits hold from the first peer on.
  void probe() const {
    const int fd = connect_to_self(0);
    const std::string request = std::string("GET ") + kProbePath + " HTTP/1.0\r\n\r\n";
    const timeval limit{2, 0};
    ::setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    char answer[512];
    if (::send(fd, request.data(), request.size(), MSG_NOSIGNAL) > 0) {
      while (::recv(fd, answer, sizeof answer, 0) > 0) {
      }
    }
    if (fd >= 0) ::close(fd);
  }

  void end_overdue(const std::stop_token& stop) const {
    std::mutex mutex;
    std::condition_variable_any stopped;
    std::unique_lock lock(mutex);
    while (!stop.stop_requested()) {
      connections->end_overdue();
      stopped.wait_for(lock, stop, kOverduePause, [] { return false; });
    }
  }

  std::string address_text() const {
    const std::string host = is_ipv6(options.host)         ? "[" + options.host + "]"
                             : options.host == "localhost" ? "127.0.0.1"
                                                           : options.host;
    return host + ":" + std::to_string(options.port);
  }

  void start(const std::string& listen);
};

void Server::Impl::start(const std::string& listen) {
  const ConnectionLimits& limits = options.limits;
  const std::string threads = std::to_string(
      limits.all > 0 ? limits.all + limits.reserve + kSpareThreads : options.threads);
  const std::string queue = std::to_string(options.queue);
  const std::string timeout = std::to_string(options.timeout.count());
  const char* settings[] = {"listening_ports",
                            listen.c_str(),
                            "num_threads",
                            threads.c_str(),
                            "request_timeout_ms",
                            timeout.c_str(),
                            "enable_keep_alive",
                            "yes",
                            "keep_alive_timeout_ms",
                            limits.all > 0 ? "120000" : "10000",  // with limits, idle ones give way
                            "tcp_nodelay",
                            "1",
                            "decode_url",
                            "no",
                            "enable_directory_listing",
                            "no",
                            "listen_backlog",
                            "4096",
                            "connection_queue",
                            queue.c_str(),
                            nullptr};
  mg_callbacks callbacks{};
  callbacks.begin_request = on_request;
  callbacks.http_error = on_error;
  callbacks.log_message = on_log;
  callbacks.log_access = on_access;
  callbacks.init_connection = on_open;
  callbacks.connection_close =
      on_closed;  // the socket is still open: its number cannot be reused yet
  context = mg_start(&callbacks, this, settings);
}

// One more is accepted before the queue is found full, and one is the listener.
int most_sockets(const ServerOptions& options) {
  return options.limits.all + options.limits.reserve + kSpareThreads + options.queue + 2;
}

Server::Server(const ServerOptions& options, std::function<Response(Request&)> handler)
    : impl_(std::make_unique<Impl>()) {
  static std::once_flag once;
  std::call_once(once, [] { mg_init_library(0); });
  impl_->handler = std::move(handler);
  impl_->options = options;
  impl_->connections = std::make_unique<Connections>(options.limits, shut_down_peer);
  const std::string listen = impl_->address_text();
  impl_->start(listen);
  mg_server_port port{};
  if (impl_->context == nullptr || mg_get_server_ports(impl_->context, 1, &port) < 1) {
    if (impl_->context != nullptr) mg_stop(impl_->context);
    throw Error(Errc::unavailable, "cannot listen on " + listen + ": " +
                                       why_not_listening(options.host, options.port));
  }
  impl_->port = port.port;
  if (g_info_at.load() == 0) impl_->probe();
  impl_->overdue = std::jthread([this](const std::stop_token& stop) { impl_->end_overdue(stop); });
}

Connections::Stats Server::connections() const {
  return impl_->connections->stats();
}

// CivetWeb's listener notices a stop only when its poll returns, up to two seconds later, unless a
// peer connects.
Server::~Server() {
  std::atomic<bool> stopped{false};
  std::thread waker([this, &stopped] {
    while (!stopped) {
      impl_->knock();
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
  });
  mg_stop(impl_->context);
  stopped = true;
  waker.join();
}

int Server::port() const {
  return impl_->port;
}

std::string Server::url() const {
  const std::string& host = impl_->options.host;
  return "http://" + (is_ipv6(host) ? "[" + host + "]" : host) + ":" + std::to_string(impl_->port);
}

bool is_loopback(const std::string& host) {
  in_addr address{};
  const bool is_v4 = ::inet_pton(AF_INET, host.c_str(), &address) == 1;
  return host == "localhost" || host == "::1" || (is_v4 && ntohl(address.s_addr) >> 24 == 127);
}

}  // namespace frag::http
