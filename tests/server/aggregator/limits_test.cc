// SPDX-License-Identifier: Apache-2.0
//
// Limits of requests, disk space and uploads, and resuming broken uploads.
#include <atomic>
#include <catch2/catch.hpp>
#include <thread>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "server/aggregator/rate_limit.h"
#include "server/aggregator/upload.h"
#include "server/aggregator/upload_slots.h"
#include "tests/libfrag/rounds/weights.h"
#include "tests/server/aggregator/refusals.h"

namespace frag::aggregator {

using rounds::testing::TempDir;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::errc_of;
using testing::http_status;

namespace {

// Upload slots on a disk whose free space the test sets. The reserve is 100 bytes.
struct Disk {
  explicit Disk(UploadLimits limits = {})
      : state(dir / "state"),
        reserve(
            state.weights(0).parent_path(), 100, [this](const auto&) { return free; },
            milliseconds(0)),
        slots(state, reserve, limits) {}

  std::size_t files() const {
    const auto all = std::filesystem::directory_iterator(dir / "state/incoming");
    return static_cast<std::size_t>(std::distance(begin(all), end(all)));
  }

  TempDir dir;
  std::uint64_t free = 1000;
  StateDirectory state;
  DiskReserve reserve;
  UploadSlots slots;
};

// A request with this body. The connection breaks after it unless `whole`.
http::Request body_of(const std::string& bytes, bool whole = true, const std::string& range = "") {
  http::Request request;
  request.headers["content-length"] = std::to_string(bytes.size());
  if (!range.empty()) request.headers["content-range"] = range;
  request.body = [bytes, whole, at = std::size_t{0}](char* buffer, std::size_t capacity) mutable {
    const std::size_t count = std::min(capacity, bytes.size() - at);
    if (count == 0 && !whole) throw http::HttpError(400, "the body broke off");
    bytes.copy(buffer, count, at);
    at += count;
    return count;
  };
  return request;
}

// A sender in its own thread. It sends three bytes and then stays silent until it is cut.
class Silent {
 public:
  Silent(Disk& disk, const std::string& name)
      : thread_([this, &disk, name] {
          status_ = http_status([&] { Upload(request(), disk.slots, name, 10); });
        }) {
    while (!began_) std::this_thread::yield();
  }
  ~Silent() { end(); }
  Silent(const Silent&) = delete;
  Silent& operator=(const Silent&) = delete;

  // Ends the sender and returns the status of its answer: 503 if it was cut before.
  int end() {
    cut_ = true;
    if (thread_.joinable()) thread_.join();
    return status_;
  }

 private:
  http::Request request() {
    http::Request request = body_of("abcdefg");
    request.cut = [this] { cut_ = true; };
    request.body = [this](char* buffer, std::size_t) -> std::size_t {
      if (!said_.exchange(true)) return std::string("abc").copy(buffer, 3);
      began_ = true;
      while (!cut_) std::this_thread::yield();
      throw http::HttpError(400, "the body broke off");
    };
    return request;
  }

  std::atomic<bool> said_{false}, began_{false}, cut_{false};
  int status_ = 0;
  std::thread thread_;
};

}  // namespace

TEST_CASE("each client has its own request limit with bursts of ten seconds' worth") {
  RateLimit::Clock::time_point now{};
  RateLimit limit(2, [&] { return now; });
  const auto status = [&](const char* client) { return http_status([&] { limit.admit(client); }); };
  for (int i = 0; i < 20; ++i) CHECK(status("a") == 200);
  CHECK(status("a") == 429);
  CHECK(status("b") == 200);
  now += milliseconds(500);
  CHECK(status("a") == 200);
  CHECK(status("a") == 429);
  now += seconds(100);
  for (int i = 0; i < 20; ++i) CHECK(status("a") == 200);
  CHECK(status("a") == 429);
}

TEST_CASE("the request limit accepts more clients than it remembers") {
  RateLimit limit(1);
  for (std::size_t i = 0; i < 3 * RateLimit::kMostClients; ++i) limit.admit(std::to_string(i));
  SUCCEED();
}

TEST_CASE("uploads are refused while free disk space is below the reserve") {
  Disk disk;
  CHECK(disk.reserve.trouble().empty());
  disk.free = 99;
  CHECK_FALSE(disk.reserve.trouble().empty());
  CHECK(http_status([&] { Upload(body_of("abc"), disk.slots, "a", 10); }) == 507);
  CHECK(disk.files() == 0);
  disk.free = 100;
  CHECK(http_status([&] { Upload(body_of("abc"), disk.slots, "a", 10); }) == 200);
}

TEST_CASE("the default reserve is twice the newest weights plus 64 MiB") {
  const TempDir dir;
  std::filesystem::create_directory(dir / "weights");
  std::uint64_t free = 0;
  DiskReserve reserve(
      dir / "weights", 0, [&](const auto&) { return free; }, milliseconds(0));
  write_file_atomic(dir / "weights/00000009.safetensors", std::string(1000, 'x'));
  write_file_atomic(dir / "weights/00000010.safetensors", std::string(50, 'x'));
  free = (64 << 20) + 100;
  CHECK(reserve.trouble().empty());
  --free;
  CHECK_FALSE(reserve.trouble().empty());
}

TEST_CASE("a broken upload is resumed, and its digest covers the whole file") {
  Disk disk;
  CHECK(http_status([&] { Upload(body_of("abc", false), disk.slots, "a", 10); }) == 400);
  CHECK(disk.slots.kept_bytes("a") == 3);
  CHECK(disk.slots.kept_bytes("b") == 0);
  const Upload upload(body_of("defg", true, "bytes 3-6/7"), disk.slots, "a", 10);
  CHECK(upload.whole());
  CHECK(upload.bytes() == 7);
  CHECK(upload.digest() == xxh3_128_hex("abcdefg"));
  CHECK(read_file(upload.path()) == "abcdefg");
  CHECK(disk.slots.kept_bytes("a") == 0);
}

TEST_CASE("a file can be uploaded in parts") {
  Disk disk;
  const Upload first(body_of("ab", true, "bytes 0-1/3"), disk.slots, "a", 10);
  CHECK_FALSE(first.whole());
  CHECK(first.bytes() == 2);
  CHECK(Upload(body_of("c", true, "bytes 2-2/3"), disk.slots, "a", 10).digest() ==
        xxh3_128_hex("abc"));
  CHECK(disk.files() == 0);
}

TEST_CASE("a part at the wrong offset is refused with the right offset") {
  Disk disk;
  CHECK(http_status([&] { Upload(body_of("abc", false), disk.slots, "a", 10); }) == 400);
  try {
    const Upload upload(body_of("e", true, "bytes 4-4/5"), disk.slots, "a", 10);
    FAIL("taken");
  } catch (const http::HttpError& error) {
    CHECK(error.status() == 409);
    CHECK(error.headers().at(0) == std::pair<std::string, std::string>("Upload-Offset", "3"));
  }
  CHECK(disk.slots.kept_bytes("a") == 3);
  for (const char* range :
       {"bytes 3-4/4", "bytes 3-2/9", "bytes 3-3/*", "bytes=3-3/9", "3-3/9", "bytes 3-9/20"})
    CHECK(http_status([&] { Upload(body_of("e", true, range), disk.slots, "a", 10); }) == 416);
  CHECK(http_status([&] { Upload(body_of("e", true, "bytes 3-3/11"), disk.slots, "a", 10); }) ==
        413);
  CHECK(Upload(body_of("new"), disk.slots, "a", 10).digest() == xxh3_128_hex("new"));
  CHECK(disk.files() == 0);
}

TEST_CASE("broken uploads are removed by number, by age and when the disk is full") {
  Disk disk({.at_once = 1, .kept = 2, .kept_for = seconds(3600)});
  for (const char* name : {"a", "b", "c"})
    CHECK(http_status([&] { Upload(body_of("abc", false), disk.slots, name, 10); }) == 400);
  CHECK(disk.files() == 2);
  CHECK(disk.slots.kept_bytes("a") == 0);
  CHECK(disk.slots.kept_bytes("c") == 3);
  disk.free = 0;
  CHECK(http_status([&] { Upload(body_of("x"), disk.slots, "d", 10); }) == 507);
  CHECK(disk.files() == 0);
  Disk brief({.at_once = 1, .kept = 2, .kept_for = seconds(-1)});
  CHECK(http_status([&] { Upload(body_of("abc", false), brief.slots, "a", 10); }) == 400);
  CHECK(brief.files() == 0);
}

TEST_CASE("an upload beyond the limit is refused until another has ended") {
  Disk disk({.at_once = 1, .kept = 2, .kept_for = seconds(3600)});
  {
    const auto slot = disk.slots.enter("held", {});
    CHECK(http_status([&] { Upload(body_of("abc"), disk.slots, "a", 10); }) == 503);
  }
  CHECK(http_status([&] { Upload(body_of("abc"), disk.slots, "a", 10); }) == 200);
}

TEST_CASE("asking for the kept length of an upload cuts it and returns all received bytes") {
  Disk disk;
  Silent sender(disk, "a");
  CHECK(disk.slots.kept_bytes("b") == 0);
  CHECK(disk.slots.kept_bytes("a") == 3);
  CHECK(sender.end() == 503);
}

TEST_CASE("a resumed upload cuts a silent one with the same name") {
  Disk disk;
  Silent sender(disk, "a");
  CHECK(Upload(body_of("defg", true, "bytes 3-6/7"), disk.slots, "a", 10).digest() ==
        xxh3_128_hex("abcdefg"));
  CHECK(sender.end() == 503);
}

TEST_CASE("if all slots are in use, a new upload cuts a slow one") {
  Disk disk({.at_once = 1, .slow_after = seconds(0)});
  Silent sender(disk, "slow");
  CHECK(http_status([&] { Upload(body_of("abc"), disk.slots, "quick", 10); }) == 200);
  CHECK(sender.end() == 503);
  CHECK(disk.slots.kept_bytes("slow") == 3);
}

TEST_CASE("if all slots are in use, an upload that is fast enough keeps its slot") {
  Disk disk({.at_once = 1, .slow_after = seconds(3600)});
  Silent sender(disk, "a");
  CHECK(http_status([&] { Upload(body_of("abc"), disk.slots, "b", 10); }) == 503);
  CHECK(disk.slots.kept_bytes("a") == 3);  // cuts it
}

TEST_CASE("an upload keeps its slot while its file is checked") {
  Disk disk({.at_once = 1, .kept = 2, .kept_for = seconds(3600)});
  {
    const Upload held(body_of("abc"), disk.slots, "a", 10);
    CHECK(http_status([&] { Upload(body_of("abc"), disk.slots, "b", 10); }) == 503);
  }
  CHECK(http_status([&] { Upload(body_of("abc"), disk.slots, "b", 10); }) == 200);
}

}  // namespace frag::aggregator
