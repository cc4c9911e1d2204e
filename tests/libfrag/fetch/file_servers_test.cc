// SPDX-License-Identifier: Apache-2.0
//
// Fetching from servers of plain files that limit requests or stand by.
#include <atomic>
#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "libfrag/base/signature.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/fetch/mirror_copy.h"
#include "libfrag/http/ranges.h"
#include "tests/libfrag/fetch/fault_proxy.h"
#include "tests/libfrag/fetch/fetch_bench.h"
#include "tests/libfrag/fetch/test_mirror.h"

using namespace frag;

namespace {

// Serves a folder over HTTP and WebHDFS, except for the requests that `instead` answers.
class FolderServer {
 public:
  using Instead = std::function<std::optional<http::Response>(const std::string& file)>;

  explicit FolderServer(std::filesystem::path folder, Instead instead = {})
      : folder_(std::move(folder)),
        instead_(std::move(instead)),
        server_({}, [this](const http::Request& request) { return answer(request); }) {}

  std::string url() const { return server_.url(); }
  int port() const { return server_.port(); }
  std::string hdfs_url() const { return "webhdfs" + url().substr(4); }
  int store_requests() const { return store_requests_; }

 private:
  http::Response answer(const http::Request& request) {
    const std::string hdfs = "/webhdfs/v1/";
    const std::string file = request.path.substr(request.path.starts_with(hdfs) ? hdfs.size() : 1);
    if (file.starts_with("store/") && request.header("range") != "bytes=0-0") ++store_requests_;
    if (auto other = instead_ ? instead_(file) : std::nullopt) return *other;
    if (!std::filesystem::exists(folder_ / file)) return http::Response::problem(404, "missing");
    const std::string bytes = read_file(folder_ / file);
    if (const auto offset = request.param("offset")) {
      return http::Response::text(
          bytes.substr(std::stoul(*offset), std::stoul(request.params.at("length"))));
    }
    return http::serve(request, http::readable(bytes.size(), "tag", "text/plain",
                                               [bytes](std::uint64_t first, std::uint64_t count) {
                                                 return bytes.substr(first, count);
                                               }));
  }

  const std::filesystem::path folder_;
  const Instead instead_;
  std::atomic<int> store_requests_{0};
  http::Server server_;
};

// Answers 429 to `times` requests for `limited`, once `on` is set.
FolderServer::Instead limit_of(const std::string& limited, int times, int seconds,
                               const std::atomic<bool>& on) {
  return [=, &on, left = std::make_shared<std::atomic<int>>(times)](
             const std::string& file) -> std::optional<http::Response> {
    if (!on || file != limited || (*left)-- <= 0) return std::nullopt;
    http::Response response = http::Response::problem(429, "too many");
    response.headers.emplace_back("Retry-After", std::to_string(seconds));
    return response;
  };
}

http::Response hdfs_refusal(const std::string& exception, const std::string& message = "no") {
  return http::Response::json(
      {{"RemoteException", {{"exception", exception}, {"message", message}}}}, 403);
}

constexpr const char* kFirstShard = "store/00000.tar";

}  // namespace

TEST_CASE("neighbouring sources arrive in few requests") {
  test::TempDir dir;
  const FolderServer server(test::small_dataset(dir, 2, 30));
  const Mirrors mirrors({server.url()}, {});
  SampleFetcher fetcher(mirrors, {.cache = dir / "cache"});
  fetcher.fetch(fetcher.want(test::FetchBench::spec(600)), 0, [](auto, const auto&) {});
  CHECK(server.store_requests() <= 2);  // one range, which is large enough for two pieces
}

TEST_CASE("a wrong source among its neighbours is fetched again, and its mirror named") {
  test::FetchBench bench;
  std::filesystem::copy(bench.dataset, bench.dir / "bad", std::filesystem::copy_options::recursive);
  std::string shard = read_file(bench.dataset / kFirstShard);
  const Catalog& catalog = bench.folder.catalog();
  const FragmentId first = Sampler(catalog).draw(test::FetchBench::spec(200)).at(0);
  shard[catalog.sources()[catalog.source_of(first)].file.offset] ^= 1;
  write_file_atomic(bench.dir / "bad" / kFirstShard, shard);
  const FolderServer bad(bench.dir / "bad"), good(bench.dataset);
  const Mirrors mirrors({bad.url(), good.url()}, {});
  SampleFetcher fetcher(mirrors, bench.options(FetchBy::sources));
  CHECK(bench.fetch_checked(fetcher, test::FetchBench::spec(200)) == 200);
  REQUIRE(fetcher.notes().size() == 1);
  CHECK_THAT(fetcher.notes()[0], Catch::Contains(bad.url()));
}

TEST_CASE("a copy waits for a server that limits requests, and keeps the signature") {
  test::FetchBench bench;
  test::write_text(bench.dataset / kSignatureFile, "signed");
  const std::atomic<bool> on{true};
  const FolderServer server(bench.dataset, limit_of(kSignatureFile, 1, 1, on));
  copy_dataset(
      Mirrors({server.url()}, {}), bench.dir / "copy", OtherDataset::refuse, [](auto) {},
      [](auto) {});
  CHECK(read_file(bench.dir / "copy" / kSignatureFile) == "signed");
}

TEST_CASE("a fetch waits for its only mirror, and leaves one that limits it for another") {
  test::FetchBench bench;
  const bool alone = GENERATE(true, false);
  std::atomic<bool> on{false};
  const FolderServer limited(bench.dataset, limit_of(kFirstShard, 1, alone ? 1 : 3000, on));
  const FolderServer other(bench.dataset);
  const Mirrors mirrors({limited.url(), (alone ? limited : other).url()}, {});
  on = true;
  SampleFetcher fetcher(mirrors, bench.options(FetchBy::sources));
  CHECK(bench.fetch_checked(fetcher, test::FetchBench::spec(200)) == 200);
  CHECK(limited.store_requests() == (alone ? 2 : 1));
}

TEST_CASE("a reader of single sources gets their neighbours once a limit has cost it much time") {
  test::FetchBench bench;
  const FolderServer server(bench.dataset);
  const Mirrors mirrors({server.url()}, {});
  mirrors.options().client.limits->refused(server.url(), {429, {{"retry-after", "60"}}, ""},
                                           Health::Clock::now() - std::chrono::seconds(60));
  FileCache cache(bench.dir / "cache", kUsualCacheBytes);
  const RemoteStore store(mirrors, cache);
  for (std::uint32_t source = 0; source < store.catalog().sources().size(); ++source)
    store.verify_pixels(source);
  CHECK(server.store_requests() == 1);
}

TEST_CASE("one short pause adds no bytes to the sources that a reader wants") {
  test::TempDir dir;
  const std::atomic<bool> on{true};
  const FolderServer server(test::small_dataset(dir, 2, 30), limit_of(kSourcesFile, 1, 1, on));
  const Mirrors mirrors({server.url()}, {});
  FileCache cache(dir / "cache", kUsualCacheBytes);
  const RemoteStore store(mirrors, cache);
  const std::vector<std::uint32_t> sources{0, 30, 59};
  const std::uint64_t bytes = store.missing(sources).bytes;
  std::optional<SourcePrefetch> prefetch;
  if (GENERATE(true, false)) prefetch.emplace(store, sources);
  for (const std::uint32_t source : sources) store.verify_pixels(source);
  prefetch.reset();
  CHECK(store.fetched_bytes() == bytes);
}

TEST_CASE("a wait for a mirror can be cancelled, and one of hours is refused") {
  test::FetchBench bench;
  const bool too_long = GENERATE(false, true);
  std::atomic<bool> on{false};
  const FolderServer server(bench.dataset, limit_of(kFirstShard, 100, too_long ? 9000 : 3000, on));
  const Mirrors mirrors({server.url()}, {});
  on = true;
  FetchOptions options = bench.options(FetchBy::sources);
  options.cancelled = [&] { return !too_long && mirrors.saves_requests(); };
  SampleFetcher fetcher(mirrors, options);
  const Error error =
      test::error_of([&] { bench.fetch_checked(fetcher, test::FetchBench::spec(50)); });
  CHECK(error.code() == (too_long ? Errc::unavailable : Errc::interrupted));
  if (too_long) CHECK_THAT(error.what(), Catch::Contains("2 h 30 min"));
}

TEST_CASE("only a denial of HDFS counts as one") {
  const auto code_of = [](const std::string& exception, const std::string& message) {
    const http::Answer answer{403, {}, hdfs_refusal(exception, message).body};
    return test::error_of([&] { answer.expect_ok("x"); }).code();
  };
  CHECK(code_of("AccessControlException", "Permission denied") == Errc::refused);
  CHECK(code_of("InvalidToken", "expired") == Errc::refused);
  CHECK(code_of("StandbyException", "not in state standby") == Errc::unavailable);
  CHECK(code_of("SecurityException", "InvalidToken: StandbyException") == Errc::unavailable);
  CHECK(code_of("RetriableException", "still starting") == Errc::unavailable);
}

TEST_CASE("a fetch follows the name node that takes over") {
  test::FetchBench bench;
  std::atomic<int> active{1};
  const auto node = [&active](int number) -> FolderServer::Instead {
    return [&active, number](const std::string&) {
      return active == number ? std::nullopt : std::optional(hdfs_refusal("StandbyException"));
    };
  };
  const FolderServer first(bench.dataset, node(0)), second(bench.dataset, node(1));
  CHECK_THROWS_WITH(Mirrors({first.hdfs_url()}, {}),
                    Catch::Contains("standby") && !Catch::Contains("HTTP 403"));
  const Mirrors mirrors({first.hdfs_url(), second.hdfs_url()}, {});
  active = 0;
  SampleFetcher fetcher(mirrors, bench.options(FetchBy::sources));
  CHECK(bench.fetch_checked(fetcher, test::FetchBench::spec(100)) == 100);
}

TEST_CASE("a copy passes over a dead data node that the name node prefers") {
  test::FetchBench bench;
  const FolderServer alive(bench.dataset);
  const test::FaultProxy dead(alive.port(), test::Fault::cut, 1, 0);
  // As with nodes that share an address, only some exclusions hit the right one.
  std::atomic<int> exclusions{0};
  const http::Server name_node({}, [&](const http::Request& request) {
    const bool spared = request.param("excludedatanodes") == "127.0.0.1" && ++exclusions % 6 == 0;
    http::Response response = http::Response::text("");
    response.status = 307;
    response.headers.emplace_back(
        "Location", (spared ? alive.url() : dead.url()) + request.path +
                        http::make_query({request.params.begin(), request.params.end()}));
    return response;
  });
  copy_dataset(
      Mirrors({"webhdfs" + name_node.url().substr(4)}, {}), bench.dir / "copy",
      OtherDataset::refuse, [](auto) {}, [](auto) {});
  CHECK(read_file(bench.dir / "copy" / kFirstShard) == read_file(bench.dataset / kFirstShard));
}

TEST_CASE("tiny images are rendered by the mirror for one sample, and cached for more") {
  test::FetchBench bench;
  const test::TestMirror mirror(bench.dataset);
  const Mirrors mirrors({mirror.url()}, {});
  SampleFetcher fetcher(mirrors, bench.options(FetchBy::automatic));
  const SampleSpec spec = test::FetchBench::spec(35);
  bench.fetch_checked(fetcher, spec);
  CHECK(fetcher.status().by == FetchBy::fragments);
  CHECK(fetcher.choose(fetcher.want(spec), 0) == FetchBy::sources);
}
