// SPDX-License-Identifier: Apache-2.0
#include "server/access/authorizer.h"

#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <thread>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/signature.h"
#include "tests/libfrag/rounds/weights.h"
#include "tests/server/aggregator/refusals.h"

namespace frag::aggregator {

using rounds::testing::TempDir;
using testing::errc_of;
using testing::http_status;

namespace {

// A request with this bearer token.
http::Request showing(const std::string& token) {
  http::Request request;
  request.remote = "192.0.2.1";
  if (!token.empty()) request.headers["authorization"] = "Bearer " + token;
  return request;
}

}  // namespace

TEST_CASE("tokens are stored as digests under unique names") {
  const TempDir dir;
  const auto file = dir / "state/tokens.json";
  CHECK_FALSE(read_tokens(file));
  const std::string token = add_token(file, "bench-3", kWorker | kSubmit);
  CHECK(read_file(file).find(token) == std::string::npos);
  const auto tokens = read_tokens(file).value();
  REQUIRE(tokens.size() == 1);
  CHECK(tokens[0].sha256 == sha256_hex(token));
  CHECK(roles_text(tokens[0].roles) == "worker,submit");
  CHECK(tokens_from_json(to_json(tokens), "again") == tokens);
  CHECK(errc_of([&] { add_token(file, "bench-3", kRead); }) == Errc::refused);
  for (const char* name : {"", "a.b", "a b", "\xc3\xa4", "../a"})
    CHECK(errc_of([&] { add_token(file, name, kRead); }) == Errc::usage);
  revoke_token(file, "bench-3");
  CHECK(read_tokens(file).value().empty());
  CHECK(errc_of([&] { revoke_token(file, "bench-3"); }) == Errc::not_found);
}

TEST_CASE("tokens that root adds belong to the owner of the folder") {
  if (::geteuid() != 0) {
    WARN("SKIPPED: only root can give a file to another user");
    return;
  }
  const TempDir dir;
  REQUIRE(::chown(dir.path().c_str(), 4321, 4321) == 0);
  add_token(dir / "tokens.json", "bench", kWorker);
  struct stat file {};
  REQUIRE(::stat((dir / "tokens.json").c_str(), &file) == 0);
  CHECK(file.st_uid == 4321);
}

TEST_CASE("tokens that are added concurrently are all kept") {
  const TempDir dir;
  const auto file = dir / "tokens.json";
  std::vector<std::thread> threads;
  for (int i = 0; i < 8; ++i)
    threads.emplace_back([&, i] { add_token(file, "w" + std::to_string(i), kWorker); });
  for (std::thread& thread : threads) thread.join();
  CHECK(read_tokens(file).value().size() == 8);
}

TEST_CASE("an invalid token file is refused") {
  const std::string digest(64, 'a');
  const auto token = [&](Json roles, const std::string& name = "a") {
    return Json{{"name", name}, {"roles", std::move(roles)}, {"sha256", digest}, {"added", ""}};
  };
  CHECK(tokens_from_json({{"tokens", {token({"read"})}}}, "t").size() == 1);
  for (const Json& wrong : {Json::array(), Json{{"tokens", 3}}, Json{{"tokens", {3}}},
                            Json{{"tokens", {token({"king"})}}}, Json{{"tokens", {token("read")}}},
                            Json{{"tokens", {token({"read"}, "a b")}}},
                            Json{{"tokens", {token({"read"}), token({"read"})}}},
                            Json{{"tokens", Json::array()}, {"more", 1}}})
    CHECK(errc_of([&] { tokens_from_json(wrong, "t"); }) == Errc::bad_input);
}

TEST_CASE("without tokens every request is allowed") {
  const TempDir dir;
  Authorizer authorizer("", dir / "tokens.json", "key");
  CHECK(authorizer.open());
  authorizer.require(showing(""), kSubmit);
  CHECK(authorizer.session(showing(""), "abc") == "abc");
  CHECK(authorizer.worker_token(showing("abc")) == "abc");
}

TEST_CASE("a new token allows reading and its roles at once") {
  const TempDir dir;
  Authorizer authorizer("", dir / "tokens.json", "key");
  const std::string worker = add_token(dir / "tokens.json", "w", kWorker);
  CHECK_FALSE(authorizer.open());
  CHECK(http_status([&] { authorizer.require(showing(""), kAnyRole); }) == 401);
  CHECK(http_status([&] { authorizer.require(showing("wrong"), kAnyRole); }) == 401);
  CHECK(http_status([&] { authorizer.require(showing(worker), kWorker | kEvaluate); }) == 200);
  CHECK(http_status([&] { authorizer.require(showing(worker), kAnyRole); }) == 200);
  CHECK(http_status([&] { authorizer.require(showing(worker), kSubmit); }) == 403);
  CHECK(authorizer.may_read(showing(worker)));
  CHECK_FALSE(authorizer.may_read(showing("")));
}

TEST_CASE("a session is bound to the token that the worker joined with") {
  const TempDir dir;
  const auto file = dir / "tokens.json";
  Authorizer authorizer("sesame", file, "key");
  const std::string one = add_token(file, "one", kWorker), two = add_token(file, "two", kEvaluate);
  const std::string session = authorizer.session(showing(one), "abc");
  CHECK(authorizer.worker_token(showing(session), kWorker) == "abc");
  CHECK(http_status([&] { authorizer.worker_token(showing(session), kEvaluate); }) == 403);
  CHECK(http_status([&] { authorizer.worker_token(showing("abc")); }) == 401);
  CHECK(http_status([&] { authorizer.worker_token(showing("abd" + session.substr(3))); }) == 401);
  CHECK(http_status([&] { authorizer.worker_token(showing("abc.two" + session.substr(7))); }) ==
        401);
  CHECK(http_status([&] { authorizer.worker_token(showing(one)); }) == 401);
  const std::string joined = authorizer.session(showing("sesame"), "def");
  revoke_token(file, "one");
  CHECK(http_status([&] { authorizer.worker_token(showing(session)); }) == 401);
  add_token(file, "one", kWorker);
  CHECK(http_status([&] { authorizer.worker_token(showing(session)); }) == 401);
  CHECK(authorizer.worker_token(showing(joined)) == "def");
}

TEST_CASE("a missing or broken token file allows no new access") {
  const TempDir dir;
  const auto file = dir / "tokens.json";
  const std::string token = add_token(file, "one", kWorker);
  Authorizer authorizer("", file, "key");
  write_file_atomic(file, "{");
  CHECK(http_status([&] { authorizer.require(showing(token), kWorker); }) == 200);
  std::filesystem::remove(file);
  CHECK_FALSE(authorizer.open());
  CHECK(http_status([&] { authorizer.require(showing(token), kWorker); }) == 401);
}

TEST_CASE("a token file that cannot be opened is read at the next call") {
  const TempDir dir;
  const auto file = dir / "tokens.json";
  const std::string token = add_token(file, "one", kWorker);
  Authorizer authorizer("", file, "key");
  revoke_token(file, "one");
  rlimit before{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
  const rlimit none{0, before.rlim_max};
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &none) == 0);
  const int while_full = http_status([&] { authorizer.require(showing(token), kWorker); });
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &before) == 0);
  CHECK(while_full == 200);
  CHECK(http_status([&] { authorizer.require(showing(token), kWorker); }) == 401);
}

TEST_CASE("requests count for their token if it is valid, otherwise for their address") {
  const TempDir dir;
  const auto file = dir / "tokens.json";
  Authorizer authorizer("", file, "key");
  CHECK(authorizer.client_of(showing("abc")) == "192.0.2.1");
  const std::string token = add_token(file, "one", kWorker);
  CHECK(authorizer.client_of(showing("wrong")) == "192.0.2.1");
  CHECK(authorizer.client_of(showing("a.b.c")) == "192.0.2.1");
  const std::string session = authorizer.session(showing(token), "abc");
  CHECK(authorizer.client_of(showing(session)) != "192.0.2.1");
  CHECK(authorizer.client_of(showing(session)) != authorizer.client_of(showing(token)));
}

TEST_CASE("a session cannot be made from the digest of a token") {
  const TempDir dir;
  const auto file = dir / "tokens.json";
  const std::string token = add_token(file, "one", kWorker), digest = sha256_hex(token);
  Authorizer authorizer("", file, "key");
  for (const std::string& tag : {sha256_hex("abc:" + digest), hmac_sha256_hex("", "abc:" + digest)})
    CHECK(http_status([&] { authorizer.worker_token(showing("abc.one." + tag)); }) == 401);
  Authorizer restarted("", file, "key");
  CHECK(restarted.worker_token(showing(authorizer.session(showing(token), "abc"))) == "abc");
}

}  // namespace frag::aggregator
