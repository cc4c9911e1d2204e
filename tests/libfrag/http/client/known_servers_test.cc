// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/known_servers.h"

#include <catch2/catch.hpp>

#include "libfrag/http/bearer.h"
#include "libfrag/http/client/client.h"
#include "libfrag/http/server/server.h"

namespace frag::http {
namespace {

struct Knowing {
  explicit Knowing(const std::vector<ServerAccess>& servers) { know_servers(servers); }
  ~Knowing() { know_servers({}); }
};

}  // namespace

TEST_CASE("a token goes to its own scheme, host, port and path alone") {
  const Knowing known(
      {{"https://Mirror.example.org", "all"}, {"https://mirror.example.org:443/gels/", "gels"}});
  CHECK(known_server("https://mirror.example.org/v1/sample?count=3").token == "all");
  CHECK(known_server("https://mirror.example.org/gels").token == "gels");
  CHECK(known_server("https://mirror.example.org/gels2/x").token == "all");
  CHECK(known_server("https://mirror.example.org/gels/../x").token == "all");
  for (const char* other :
       {"http://mirror.example.org/", "https://mirror.example.org:8443/",
        "https://mirror.example.org.example.com/", "https://mirror.example.org@example.com/",
        "https://example.com/https://mirror.example.org/", "no address"}) {
    CAPTURE(other);
    CHECK(known_server(other).token.empty());
  }
}

TEST_CASE("a server on another port gets no token, also after a redirect") {
  const auto echo = [](Request& request) { return Response::text(request.bearer_token()); };
  const Server other({}, echo);
  const Server mirror({}, [&](Request& request) {
    Response response = echo(request);
    if (request.path != "/moved") return response;
    response.status = 302;
    response.headers.emplace_back("Location", other.url() + "/");
    return response;
  });
  const Knowing known({{mirror.url(), "sesame"}});
  CHECK(Client().get(mirror.url() + "/").body == "sesame");
  CHECK(Client().get(other.url() + "/").body.empty());
  CHECK(Client().get(mirror.url() + "/moved").body.empty());
  CHECK(Client({.bearer_token = "own"}).get(mirror.url() + "/").body == "own");
}

TEST_CASE("a list of mirrors is read as editors save it, and its errors show no token") {
  const std::string saved = "\xEF\xBB\xBFhttp://a:1 one\r\n\r\n# old\r\n  https://b\ttwo  b.pem";
  CHECK(parse_mirror_tokens(saved, "list") ==
        std::vector<ServerAccess>{{"http://a:1", "one"}, {"https://b", "two", "b.pem"}});
  for (const char* line : {"sesame", "sesame https://b", "https://b", "https://b ses\xC3\xA4me"}) {
    CHECK_THROWS_WITH(parse_mirror_tokens(std::string("\n") + line, "list"),
                      Catch::StartsWith("list:2: ") && !Catch::Contains("ses"));
  }
}

TEST_CASE("the password of basic authentication is decoded, with any padding") {
  CHECK(basic_password("Basic eDpzZXNhbWU=") == "sesame");
  CHECK(basic_password("basic eDphOmI=") == "a:b");
  CHECK(basic_password("Basic eDphYg==") == "ab");
  for (const char* other : {"", "Basic ", "Basic !!!!", "Basic eA==", "Bearer eDphYg=="})
    CHECK(basic_password(other).empty());
}

}  // namespace frag::http
