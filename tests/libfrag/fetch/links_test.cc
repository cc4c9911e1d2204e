// SPDX-License-Identifier: Apache-2.0
//
// What fetches cost on a poor link: bytes, connections, and requests that wait for one another.
#include <atomic>
#include <catch2/catch.hpp>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "libfrag/base/file.h"
#include "libfrag/fetch/mirror_copy.h"
#include "libfrag/fetch/withdrawal_check.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/libfrag/fetch/fault_proxy.h"
#include "tests/libfrag/fetch/fetch_bench.h"
#include "tests/libfrag/fetch/test_mirror.h"

using namespace frag;

namespace {

// A client's link, which all mirrors share.
class SharedLink {
 public:
  explicit SharedLink(double bytes_per_second) : rate_(bytes_per_second) {}

  test::FaultProxy to(const test::TestMirror& mirror) {
    return {mirror.port(), test::Fault::none, 1, 0,
            [this](std::size_t bytes) { std::this_thread::sleep_until(carry(bytes)); }};
  }
  std::uint64_t take_bytes() {
    const std::lock_guard lock(mutex_);
    return std::exchange(bytes_, 0);
  }

 private:
  Health::Clock::time_point carry(std::size_t bytes) {
    const std::lock_guard lock(mutex_);
    bytes_ += bytes;
    const std::chrono::duration<double> time(static_cast<double>(bytes) / rate_);
    return free_ = std::max(free_, Health::Clock::now()) +
                   std::chrono::duration_cast<Health::Clock::duration>(time);
  }

  const double rate_;
  std::mutex mutex_;
  std::uint64_t bytes_ = 0;
  Health::Clock::time_point free_;
};

// Holds the answers for some paths until `count` of them are waiting.
class Meeting {
 public:
  Meeting(int count, std::string paths) : missing_(count), paths_(std::move(paths)) {}

  test::TestMirror::Watch watch() {
    return [this](const http::Request& request, http::Response&) {
      if (!request.path.starts_with(paths_)) return;
      std::unique_lock lock(mutex_);
      --missing_;
      arrived_.notify_all();
      if (!arrived_.wait_for(lock, std::chrono::seconds(10), [this] { return missing_ <= 0; }))
        missed_ = true;
    };
  }
  bool took_place() {
    const std::lock_guard lock(mutex_);
    return missing_ <= 0 && !missed_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable arrived_;
  int missing_;
  bool missed_ = false;
  const std::string paths_;
};

constexpr const char* kLargeShard = "store/00000.tar";

// With one shard of over 2 MiB.
std::filesystem::path large_dataset(const test::TempDir& dir) {
  test::write_image_set(dir / "images", 2, 3, 800, 800);
  cut(test::small_cut(dir));
  REQUIRE(file_size(dir / "dataset" / kLargeShard) > FileTransfer::kConnections * (256 << 10));
  return dir / "dataset";
}

// Copies it, and returns the bytes fetched.
std::uint64_t copy_large(const test::TempDir& dir, const std::vector<std::string>& urls) {
  const MirrorCopy copy = copy_dataset(
      Mirrors(urls, {}), dir / "copy", OtherDataset::refuse, [](auto) {}, [](auto) {});
  CHECK((read_file(dir / "copy" / kLargeShard) == read_file(dir / "dataset" / kLargeShard)));
  return copy.fetched_bytes;
}

}  // namespace

TEST_CASE("a second mirror adds few bytes if the client's link is the limit") {
  test::FetchBench bench;
  const int count = GENERATE(140, 500);
  SharedLink link(count * 1200);
  const test::TestMirror first(bench.dataset), second(bench.dataset);
  const test::FaultProxy one = link.to(first), two = link.to(second);
  const auto bytes_from = [&](const std::vector<std::string>& urls) {
    const Mirrors mirrors(urls, {});
    SampleFetcher fetcher(mirrors, bench.options(FetchBy::fragments));
    SampleSpec spec = test::FetchBench::spec(count);
    spec.repeats = Repeats::allow;
    fetcher.fetch(fetcher.want(spec), 0, [](auto, const auto&) {});
    return link.take_bytes();
  };
  const std::uint64_t alone = bytes_from({one.url()});
  // A chunk that a busy machine delays is raced, which can only add bytes. So the least counts.
  std::uint64_t least = UINT64_MAX / 100;
  for (int attempt = 0; attempt < 6 && least * 100 > alone * 115; ++attempt)
    least = std::min(least, bytes_from({one.url(), two.url()}));
  CHECK(least * 100 <= alone * 115);
}

TEST_CASE("the chunks of a small sample are asked for at once, over connections that stay open") {
  test::FetchBench bench;
  Meeting meeting(4, "/v1/sample");
  const test::TestMirror mirror(bench.dataset, meeting.watch());
  const Mirrors mirrors({mirror.url()}, {});
  SampleFetcher fetcher(mirrors, bench.options(FetchBy::fragments));
  SampleSpec spec = test::FetchBench::spec(600);
  spec.repeats = Repeats::allow;
  const auto fetch = [&] { fetcher.fetch(fetcher.want(spec), 0, [](auto, const auto&) {}); };
  fetch();
  CHECK(meeting.took_place());
  const std::uint64_t connections = mirror.connections();
  for (spec.round = 1; spec.round < 4; ++spec.round) fetch();
  CHECK(mirror.connections() == connections);
}

TEST_CASE("a chunk and its digests are asked for at once") {
  test::FetchBench bench;
  Meeting meeting(2, "/v1/sample");
  const test::TestMirror one(bench.dataset, meeting.watch()), two(bench.dataset, meeting.watch());
  const Mirrors mirrors({one.url(), two.url()}, {});
  SampleFetcher fetcher(mirrors, bench.options(FetchBy::fragments));
  bench.fetch_checked(fetcher, test::FetchBench::spec(8));
  CHECK(meeting.took_place());
  CHECK(fetcher.status().confirmed > 0);
}

TEST_CASE("all mirrors are asked for withdrawals at once, over connections that stay open") {
  test::FetchBench bench;
  Meeting meeting(2, "/files/");
  const test::TestMirror one(bench.dataset, meeting.watch()), two(bench.dataset, meeting.watch());
  const Catalog& catalog = bench.folder.catalog();
  WithdrawalCheck check({one.url(), two.url()}, {}, catalog.id(), &catalog);
  check.ask();
  check.conclude();
  CHECK(meeting.took_place());
  check.ask();
  check.conclude();
  CHECK(one.connections() + two.connections() == 2);
}

TEST_CASE("a large file is copied over several connections at once, and no byte twice") {
  const test::TempDir dir;
  Meeting meeting(FileTransfer::kConnections, "/files/store/");
  const test::TestMirror mirror(large_dataset(dir), meeting.watch());
  CHECK(copy_large(dir, {mirror.url()}) == file_size(dir / "dataset" / kLargeShard));
  CHECK(meeting.took_place());
}

TEST_CASE("a reader gets large sources over several connections at once") {
  const test::TempDir dir;
  Meeting meeting(FileTransfer::kConnections, "/files/store/");
  const test::TestMirror mirror(large_dataset(dir), meeting.watch());
  const Mirrors mirrors({mirror.url()}, {});
  FileCache cache(dir / "cache", kUsualCacheBytes);
  const RemoteStore store(mirrors, cache);
  const std::vector<std::uint32_t> sources{0, 1, 2, 3, 4, 5};
  const SourcePrefetch prefetch(store, sources);
  for (const std::uint32_t source : sources) store.verify_pixels(source);
  CHECK(meeting.took_place());
}

TEST_CASE("a copy survives a failure of all its connections at once") {
  const test::TempDir dir;
  Meeting meeting(FileTransfer::kConnections, "/files/store/");
  std::atomic<int> requests{0};
  const test::TestMirror mirror(
      large_dataset(dir), [&](const http::Request& request, http::Response& response) {
        if (request.path.starts_with("/files/store/") && ++requests <= FileTransfer::kConnections)
          response = http::Response::problem(502, "the mirror restarts");
        meeting.watch()(request, response);
      });
  copy_large(dir, {mirror.url()});
  CHECK(meeting.took_place());
}

TEST_CASE("a file whose pieces came from a right and a wrong mirror is fetched again") {
  const test::TempDir dir;
  Meeting meeting(FileTransfer::kConnections, "/files/store/");
  const test::TestMirror right(large_dataset(dir), meeting.watch());
  const test::TestMirror wrong(
      dir / "dataset", [&](const http::Request& request, http::Response& response) {
        meeting.watch()(request, response);
        if (!request.path.starts_with("/files/store/")) return;
        response.stream = [size = response.stream_length.value()](const http::Sink& sink) {
          sink(std::string(size, 'x'));
        };
      });
  CHECK(copy_large(dir, {right.url(), wrong.url()}) > file_size(dir / "dataset" / kLargeShard));
}
