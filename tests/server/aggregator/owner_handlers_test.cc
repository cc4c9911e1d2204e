// SPDX-License-Identifier: Apache-2.0
#include <catch2/catch.hpp>

#include "tests/server/aggregator/test_service.h"

namespace frag::aggregator {
namespace {

struct HostingGrid {
  testing::Aggregator aggregator{"sesame"};
  const std::string id = std::string(64, 'a');
  const std::string anna = token("anna", kSubmit), ben = token("ben", kSubmit),
                    desks = token("desks", kWorker);

  std::string token(const std::string& name, Roles roles) const {
    return add_token(token_file_in(aggregator.state()), name, roles);
  }
  std::string url(const std::string& name) const {
    return aggregator.url("/v1/data/" + id + "/" + name);
  }
  int put(const std::string& who, const std::string& name, const std::string& bytes) const {
    return testing::client_with(who).put(url(name), bytes).status;
  }
  int get(const std::string& who) const {
    return testing::client_with(who).get(url("sources.jsonl")).status;
  }
  void send_copy() const {
    REQUIRE(put(anna, "sources.jsonl", "rows") == 201);
    REQUIRE(put(anna, "dataset.json", "{}") == 201);
  }
  rounds::JobSpec job() const {
    rounds::JobSpec spec = testing::job_of(1, 1);
    spec.dataset = id;
    spec.mirrors.clear();
    spec.hosted = true;
    return spec;
  }
  int submit(const std::string& who, const rounds::JobSpec& spec) const {
    return testing::client_with(who).post_json(aggregator.url("/v1/jobs"), to_json(spec)).status;
  }
};

}  // namespace

TEST_CASE("only an owner keeps images, and only the files of a dataset") {
  const HostingGrid grid;
  CHECK(grid.put("", "sources.jsonl", "rows") == 401);
  CHECK(grid.put(grid.desks, "sources.jsonl", "rows") == 403);
  CHECK(grid.put("sesame", "sources.jsonl", "rows") == 403);
  CHECK(grid.put(grid.anna, "notes.txt", "rows") == 404);
  grid.send_copy();
  CHECK(grid.put(grid.anna, "sources.jsonl", "other rows") == 409);
}

TEST_CASE("a copy is read by its owner, and by workers while its job runs") {
  const HostingGrid grid;
  CHECK(grid.submit(grid.anna, grid.job()) == 409);
  grid.send_copy();
  CHECK(grid.submit(grid.ben, grid.job()) == 409);
  CHECK(grid.get(grid.anna) == 200);
  CHECK(grid.get(grid.desks) == 404);
  testing::open_job(grid.aggregator, grid.job(), grid.anna);
  CHECK(grid.get(grid.desks) == 200);
  CHECK(grid.get(grid.ben) == 404);
  for (const std::string& who : {grid.anna, grid.desks, grid.ben}) {
    CHECK(testing::client_with(who).get(grid.aggregator.url("/v1/weights/0")).status ==
          (who == grid.ben ? 403 : 200));
  }

  http::Client owner = testing::client_with(grid.anna);
  owner.post_json(grid.aggregator.url("/v1/jobs/1/stop"), Json::object()).expect_ok("stop");
  CHECK(grid.get(grid.desks) == 404);
  owner.remove(grid.aggregator.url("/v1/jobs/1")).expect_ok("remove");
  CHECK(grid.get(grid.anna) == 404);
}

TEST_CASE("deleting a copy stops its job, and touches no other owner's") {
  const HostingGrid grid;
  grid.send_copy();
  testing::open_job(grid.aggregator, grid.job(), grid.anna);
  const std::string copy = grid.aggregator.url("/v1/data/" + grid.id);
  testing::client_with(grid.ben).remove(copy).expect_ok("ben");
  CHECK(grid.get(grid.desks) == 200);
  http::Client owner = testing::client_with(grid.anna);
  owner.remove(copy).expect_ok("anna");
  CHECK(grid.get(grid.anna) == 404);
  CHECK(
      rounds::job_status_from_json(owner.get(grid.aggregator.url("/v1/jobs/1")).json("")).stopped);
}

TEST_CASE("a copy that no job reads is deleted with its unfinished uploads") {
  const HostingGrid grid;
  const auto remove_unread = [&] {
    return testing::client_with(grid.anna)
        .remove(grid.aggregator.url("/v1/data/" + grid.id + "?unread=1"))
        .status;
  };
  const auto put_half = [&](const std::string& range) {
    return testing::client_with(grid.anna)
        .put(grid.url("store/00000.tar"), "half", {"Content-Range: bytes " + range + "/8"})
        .status;
  };
  grid.send_copy();
  CHECK(remove_unread() == 200);
  CHECK(grid.get(grid.anna) == 404);
  CHECK(put_half("0-3") == 202);
  CHECK(remove_unread() == 200);
  CHECK(put_half("4-7") == 409);
  grid.send_copy();
  testing::open_job(grid.aggregator, grid.job(), grid.anna);
  CHECK(remove_unread() == 200);
  CHECK(grid.get(grid.anna) == 200);
}

TEST_CASE("copies and the room for results count against each owner's quota") {
  const HostingGrid grid;
  CHECK(grid.put(grid.anna, "store/00000.tar", std::string(6000, 'x')) == 201);
  CHECK(grid.put(grid.anna, "store/00001.tar", std::string(6000, 'x')) == 413);
  CHECK(grid.put(grid.ben, "store/00000.tar", std::string(6000, 'x')) == 201);
  grid.send_copy();
  rounds::JobSpec job = grid.job();
  job.norm_factor = 0;
  job.compute = {"features", Json::object(), {Json(0)}, 5000};
  CHECK(grid.submit(grid.anna, job) == 413);
  CHECK(grid.get(grid.anna) == 404);  // only the refused job would have read the copy
  grid.send_copy();
  job.compute->result_bytes = 3000;
  testing::open_job(grid.aggregator, job, grid.anna);
  const std::string results = grid.aggregator.url("/v1/jobs/1/results");
  CHECK(testing::client_with(grid.anna).get(results).status == 200);
  CHECK(testing::client_with(grid.ben).get(results).status == 403);
}

}  // namespace frag::aggregator
