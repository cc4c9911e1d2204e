// SPDX-License-Identifier: Apache-2.0
//
// Servers that send more than was asked for, or nothing.
#include <atomic>
#include <catch2/catch.hpp>
#include <thread>

#include "libfrag/http/client/download.h"
#include "libfrag/http/ranges.h"
#include "libfrag/http/server/server.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::http;
using frag::test::error_of;

namespace {

// Sends until the client leaves. "/stated" says how much it sends.
Response endless(Request& request) {
  Response response;
  response.status = request.path == "/error" ? 500 : 200;
  if (request.path == "/stated") response.stream_length = std::uint64_t{1} << 40;
  response.stream = [](const Sink& sink) {
    for (const std::string piece(1 << 20, 'x');;) sink(piece);
  };
  return response;
}

}  // namespace

TEST_CASE("a body without an end is left at its limit, and the server is named") {
  const Server server({}, endless);
  for (const char* path : {"/", "/stated"}) {
    const std::string url = server.url() + path;
    PartialBody partial;
    for (const Error& error : {error_of([&] { Client().get(url); }),
                               error_of([&] { Downloader().get(url, 1000); }), error_of([&] {
                                 Downloader().get(url, ByteRange{0, 1000});
                               }),
                               error_of([&] { Client().get_rest(url, partial, 1 << 20); })})
      CHECK_THAT(error.what(), Catch::Contains(server.url()));
    CHECK(partial.bytes.size() <= 1 << 20);
  }
  CHECK_THROWS_AS(Downloader().get(server.url(), 1000), TooMuch);
}

TEST_CASE("of an endless error the first bytes are read") {
  const Server server({}, endless);
  const Answer answer = Client().get(server.url() + "/error");
  CHECK(answer.status == 500);
  CHECK(answer.body.size() == 65536);
}

TEST_CASE("a request ends soon after it is cancelled") {
  std::atomic<bool> over{false};
  const Server server({}, [&](Request&) {
    while (!over) std::this_thread::yield();
    return Response::text("late");
  });
  ClientOptions options;
  options.cancelled = [] { return true; };
  const Error error = error_of([&] { Client(options).get(server.url()); });
  over = true;
  CHECK(error.code() == Errc::interrupted);
}
