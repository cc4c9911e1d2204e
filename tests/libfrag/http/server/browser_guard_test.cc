// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/server/browser_guard.h"

#include <catch2/catch.hpp>

using namespace frag::http;

namespace {

// The status with which a request is refused; 200 if it is not.
int status_of(const std::map<std::string, std::string>& headers,
              const std::string& method = "GET") {
  Request request;
  request.method = method;
  request.headers = headers;
  try {
    refuse_other_sites(request, {"rounds.example.org"});
    return 200;
  } catch (const HttpError& error) {
    return error.status();
  }
}

}  // namespace

TEST_CASE("only names that no site on the internet can own are answered to") {
  for (const char* host : {"127.0.0.1:8090", "localhost", "LOCALHOST:1", "[::1]:80", "10.0.0.7",
                           "lab-server:8090", "a.localhost", "rounds.example.org:443"})
    CHECK(status_of({{"host", host}}) == 200);
  for (const char* host : {"evil.example", "127.0.0.1.evil.example:8090", "localhost.evil.example",
                           "example.org", "x.rounds.example.org"})
    CHECK(status_of({{"host", host}}) == 421);
}

TEST_CASE("requests of pages of other sites are refused, but links to the server work") {
  const std::string host = "127.0.0.1:8090";
  const auto from = [&](const std::string& site, const std::string& mode, const char* method) {
    return status_of({{"host", host}, {"sec-fetch-site", site}, {"sec-fetch-mode", mode}}, method);
  };
  CHECK(from("same-origin", "cors", "POST") == 200);
  CHECK(from("none", "navigate", "GET") == 200);
  CHECK(from("cross-site", "navigate", "GET") == 200);
  CHECK(from("cross-site", "no-cors", "GET") == 403);
  CHECK(from("cross-site", "navigate", "POST") == 403);
  CHECK(status_of({{"host", host}, {"origin", "http://" + host}}, "POST") == 200);
  for (const char* origin : {"null", "http://127.0.0.1:9", "https://evil.example"})
    CHECK(status_of({{"host", host}, {"origin", origin}}, "POST") == 403);
}

TEST_CASE("a page must declare a JSON body, which those of other sites cannot do") {
  const auto accepts = [](const std::string& type) {
    Request request;
    request.headers["origin"] = "http://127.0.0.1:8090";
    request.headers["content-type"] = type;
    try {
      require_json_type(request);
      return true;
    } catch (const HttpError&) {
      return false;
    }
  };
  CHECK(accepts("application/json"));
  CHECK(accepts("Application/JSON; charset=utf-8"));
  for (const char* type :
       {"", "text/plain", "application/x-www-form-urlencoded", "application/json5"})
    CHECK_FALSE(accepts(type));
}

TEST_CASE("a program need not declare a JSON body") {
  Request request;
  CHECK_NOTHROW(require_json_type(request));
  request.headers["content-type"] = "application/x-www-form-urlencoded";  // as from curl -d
  CHECK_NOTHROW(require_json_type(request));
}
