// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/lanes.h"

#include <atomic>
#include <catch2/catch.hpp>

#include "libfrag/base/digest.h"
#include "libfrag/base/random.h"
#include "libfrag/http/client/connection.h"
#include "tests/server/aggregator/test_service.h"

namespace frag::trainer {
namespace {

std::string weights_of_noise(std::uint64_t seed) {
  SplitMix64 random(seed);
  std::vector<float> numbers(750'001);
  for (float& number : numbers) number = static_cast<float>(random.uniform());
  return rounds::testing::Weights().floats("w", numbers).file();
}

// An aggregator whose job awaits its first weights.
struct AwaitingJob {
  AwaitingJob() {
    client.post_json(aggregator.url("/v1/jobs"), to_json(aggregator::testing::job_of(1, 1)))
        .expect_ok("submit");
  }

  std::string piece(const std::string& file, int k) const {
    return place + "?pieces=4&digest=" + xxh3_128_hex(file) + "&piece=" + std::to_string(k);
  }
  // As if the connection had broken after that many bytes of a quarter.
  int send_part(const std::string& file, std::uint64_t k, std::uint64_t bytes) {
    const std::uint64_t first = file.size() * k / 4, size = file.size() * (k + 1) / 4 - first;
    const std::string range = "Content-Range: bytes 0-" +
                              std::to_string(std::min(bytes, size) - 1) + "/" +
                              std::to_string(size);
    return client
        .put(piece(file, static_cast<int>(k)), file.substr(first, std::min(bytes, size)), {range})
        .status;
  }
  bool has(const std::string& file) {
    return client.get(aggregator.url("/v1/weights/0")).body == file;
  }

  aggregator::testing::Aggregator aggregator;
  const std::string place = aggregator.url("/v1/jobs/1/weights");
  http::Client client;
};

}  // namespace

TEST_CASE("an upload in pieces continues each of them, and never takes those of another file") {
  AwaitingJob job;
  const std::string file = weights_of_noise(1), other = weights_of_noise(2);
  CHECK(job.send_part(file, 1, file.size()) == 202);
  CHECK(job.send_part(file, 2, 1000) == 202);
  CHECK(job.send_part(other, 0, other.size()) == 202);

  Lanes lanes({});
  lanes.allow(8);
  std::atomic<std::uint64_t> counted = 0;
  LeavingFile content = leaving(file);
  content.count = [&](std::uint64_t bytes) { counted += bytes; };
  const std::uint64_t before = http::moved_so_far().sent;
  CHECK(lanes.put(job.place, content, true).status == 200);
  CHECK(http::moved_so_far().sent - before == file.size() - file.size() / 4 - 1000);
  CHECK(counted == file.size());
  CHECK(job.has(file));
}

TEST_CASE("a result is not sent again if only the answer to it was lost") {
  AwaitingJob job;
  const std::string file = weights_of_noise(1);
  job.client.put(job.place, file).expect_ok("weights");
  Lanes lanes({});
  lanes.allow(GENERATE(1, 4));
  const auto post = [&](const char* path, const Json& body) {
    return lanes.first().post_json(job.aggregator.url(path), body).json(path);
  };
  lanes.set_bearer_token(post("/v1/workers", {{"name", "desk"}})["token"]);
  const std::string task = post("/v1/tasks", Json::object())["lease"]["task"];
  const std::uint64_t before = http::moved_so_far().sent;
  for (int attempt = 0; attempt < 2; ++attempt) {
    const std::string place = job.aggregator.url("/v1/tasks/" + task + "/result");
    CHECK(lanes.put(place, leaving(file), true).status == 200);
    CHECK(http::moved_so_far().sent - before == file.size());
  }
}

TEST_CASE("pieces are refused if their query, their digest or their size is wrong") {
  AwaitingJob job;
  const std::string file = weights_of_noise(1);
  const std::string digest = "&digest=" + xxh3_128_hex(file);
  for (const std::string& query : {std::string("?pieces=4&piece=0"), "?pieces=5&piece=0" + digest,
                                   "?pieces=2&piece=2" + digest})
    CHECK(job.client.put(job.place + query, "x").status == 400);
  const auto send_all = [&](const std::string& bytes) {
    for (int k = 0; k < 3; ++k) REQUIRE(job.client.put(job.piece(file, k), bytes).status == 202);
    return job.client.put(job.piece(file, 3), bytes).status;
  };
  CHECK(send_all("x") == 400);
  CHECK(send_all(file) == 413);
  CHECK(std::filesystem::is_empty(job.aggregator.state() / "incoming"));
}

TEST_CASE("a download over several connections gets no byte twice, whatever breaks") {
  const std::string file = weights_of_noise(1);
  const bool knows_ranges = GENERATE(true, false);
  std::atomic<int> requests = 0;
  const http::Server server({}, [&](http::Request& request) {
    if (++requests % 3 == 2) return http::Response::problem(502, "restarting");
    if (!knows_ranges) request.headers.erase("range");
    return http::serve(request, http::readable(file.size(), "tag", "", leaving(file).read));
  });
  Lanes lanes({});
  lanes.allow(4);
  const std::uint64_t before = http::moved_so_far().received;
  ArrivingFile arriving{std::string(file.size(), '\0'), {{0, file.size()}}};
  for (int attempt = 0; attempt < 100 && !arriving.missing.empty(); ++attempt) {
    try {
      lanes.fill(server.url(), arriving, "the file");
    } catch (const Error& error) {
      REQUIRE(error.code() == Errc::unavailable);
    }
  }
  CHECK((arriving.bytes == file));
  if (knows_ranges) CHECK(http::moved_so_far().received - before == file.size());
}

}  // namespace frag::trainer
