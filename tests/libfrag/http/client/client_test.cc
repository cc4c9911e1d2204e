// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/client.h"
#include "libfrag/http/client/url.h"

#include <catch2/catch.hpp>
#include <thread>

#include "libfrag/http/server/server.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::http;
using frag::test::error_of;

TEST_CASE("a missing server is unavailable, and the error names the address") {
  std::string url;
  {
    const Server gone({}, [](Request&) { return Response::text("x"); });
    url = gone.url();
  }
  const Error error = error_of([&] { Client().get(url + "/x"); });
  CHECK(error.code() == Errc::unavailable);
  CHECK(std::string(error.what()).find(url) != std::string::npos);
}

TEST_CASE("an error contains the server's own message") {
  Answer answer;
  answer.status = 409;
  answer.body = R"({"detail":"another dataset"})";
  const Error error = error_of([&] { answer.expect_ok("sample"); });
  CHECK(error.code() == Errc::refused);
  CHECK(std::string(error.what()) == "sample: HTTP 409: another dataset");
}

TEST_CASE("an error contains the reason that HDFS or S3 states") {
  const std::vector<std::pair<std::string, std::string>> bodies = {
      {R"({"RemoteException":{"message":"File /x does not exist.\n\tat org"}})",
       "File /x does not exist."},
      {"<?xml version=\"1.0\"?><Error><Code>AccessDenied</Code><Message>Access Denied.</Message>"
       "</Error>",
       "Access Denied."}};
  for (const auto& [body, reason] : bodies) {
    const Answer answer{403, {}, body};
    CHECK(std::string(error_of([&] { answer.expect_ok("x"); }).what()) == "x: HTTP 403: " + reason);
  }
}

TEST_CASE("statuses map to error codes by what the caller can do") {
  for (const auto& [status, code] : {std::pair(404, Errc::not_found),
                                     {401, Errc::refused},
                                     {422, Errc::bad_input},
                                     {503, Errc::unavailable},
                                     {500, Errc::unavailable}}) {
    Answer answer;
    answer.status = status;
    CHECK(error_of([&] { answer.expect_ok("x"); }).code() == code);
  }
}

TEST_CASE("a request to a silent server fails after the stall timeout") {
  const Server server({}, [](Request&) {
    std::this_thread::sleep_for(std::chrono::seconds(3));
    return Response::text("late");
  });
  ClientOptions options;
  options.stall_timeout = std::chrono::seconds(1);
  CHECK(error_of([&] { Client(options).get(server.url()); }).code() == Errc::unavailable);
}

namespace {

Response redirect_to(const std::string& url) {
  Response response = Response::text("");
  response.status = 302;
  response.headers.emplace_back("Location", url);
  return response;
}

}  // namespace

TEST_CASE("a redirect to another host is followed without the token") {
  std::string seen = "none";
  const Server store({}, [&seen](Request& request) {
    seen = request.bearer_token();
    return Response::text(request.header("range").value_or("all"));
  });
  const std::string elsewhere = "http://localhost:" + std::to_string(store.port()) + "/x";
  const Server mirror({}, [&](Request& request) {
    CHECK(request.bearer_token() == "secret");
    return redirect_to(elsewhere);
  });
  const Answer answer =
      Client({.bearer_token = "secret"}).get(mirror.url() + "/x", {"Range: bytes=2-5"});
  CHECK(answer.status == 200);
  CHECK(answer.body == "bytes=2-5");
  CHECK(seen.empty());
}

TEST_CASE("a circle of redirects ends, and a redirected post is not sent again") {
  std::string url;
  int requests = 0;
  const Server circle({}, [&](Request&) {
    ++requests;
    return redirect_to(url);
  });
  url = circle.url();
  CHECK(error_of([&] { Client().get(url); }).code() == Errc::unavailable);
  CHECK(requests == 11);
  CHECK(Client().post_json(url, Json::object()).status == 302);
}

TEST_CASE("queries are encoded, empty values left out") {
  CHECK(make_query({{"a", "1 &"}, {"b", ""}, {"c", "x"}}) == "?a=1%20%26&c=x");
  CHECK(make_query({}).empty());
}

TEST_CASE("a base address starts with http and loses its trailing slash") {
  CHECK(normalise_base_url("http://h:1//") == "http://h:1");
  CHECK(error_of([] { normalise_base_url("h:1"); }).code() == Errc::usage);
}

TEST_CASE("equal addresses have one form, and messages show no password") {
  for (const char* same : {"http://h:80", "HTTP://H/", "http://h"})
    CHECK(normalise_base_url(same) == "http://h");
  CHECK(normalise_base_url("S3://images/Gels.frag/", FileServers::allowed) ==
        "s3://images/Gels.frag");
  CHECK(normalise_base_url("http://lab:a@H:1/x/") == "http://lab:a@h:1/x");
  CHECK(shown_url("http://lab:s3cret@h:1/x?a=b@c") == "http://h:1/x");
  CHECK(shown_url("http://h/a@b") == "http://h/a@b");
  CHECK_THAT(error_of([] { normalise_base_url("gopher://lab:s3cret@h"); }).what(),
             !Catch::Contains("s3cret"));
}
