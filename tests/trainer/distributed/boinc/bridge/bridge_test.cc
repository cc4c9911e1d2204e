// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/bridge.h"

#include <catch2/catch.hpp>
#include <set>

#include "libfrag/base/file.h"
#include "tests/server/aggregator/test_service.h"

using namespace frag;
using namespace frag::bridge;
using aggregator::testing::Aggregator;
using aggregator::testing::example;
using aggregator::testing::job_of;
using aggregator::testing::open_job;
using aggregator::testing::status_of;

namespace {

// Hosts without a grid: the test decides what becomes of each unit.
class Hosts : public Engine {
 public:
  explicit Hosts(std::filesystem::path folder) : folder_(std::move(folder)) {}

  void stage(const std::filesystem::path& file) override {
    files[file.filename()] = read_file(file);
  }
  void unstage(const std::string& name) override { files.erase(name); }
  void create(const std::vector<WorkUnit>& units) override {
    for (const WorkUnit& unit : units) open.insert(unit.name);
  }
  void cancel(const std::string& unit) override { open.erase(unit); }
  std::vector<Finished> finished() override { return finished_; }
  void drop(const Finished& unit) override {
    std::erase_if(finished_, [&](const Finished& one) { return one.unit == unit.unit; });
  }

  // Finishes the first open unit, with a result or without.
  void finish(const aggregator::testing::Weights& result) {
    const std::string unit = *open.begin();
    write_file_atomic(folder_ / unit, result.file());
    finished_.push_back({unit, folder_ / unit});
    open.erase(unit);
  }
  void fail() {
    finished_.push_back({*open.begin(), {}});
    open.erase(open.begin());
  }

  std::map<std::string, std::string> files;  // staged ones
  std::set<std::string> open;

 private:
  const std::filesystem::path folder_;
  std::vector<Finished> finished_;
};

struct Scene {
  Aggregator server;
  aggregator::testing::TempDir project;
  Folder folder{project / "project"};
  Hosts hosts{project / "project"};

  Scene() {
    make_folders(folder.weights());
    make_folders(folder.results());
  }
  Bridge bridge(const std::vector<std::string>& mirrors = {"http://lab:8080"}) {
    return {hosts, folder, {.aggregator = server.url(""), .token = "", .mirrors = mirrors}};
  }
};

}  // namespace

TEST_CASE("a bridge makes one unit for each partition, and results of them") {
  Scene scene;
  Bridge bridge = scene.bridge();
  bridge.pass();  // before there is a job
  open_job(scene.server, job_of(3, 1.0));
  bridge.pass();
  CHECK(scene.hosts.open.size() == 3);
  CHECK(!bridge.pass());
  for (int part = 0; part < 3; ++part) scene.hosts.finish(example(1));
  bridge.pass();
  CHECK(status_of(scene.server).history.front().taken == 3);
}

TEST_CASE("hosts get the bridge's mirrors") {
  Scene scene;
  open_job(scene.server, job_of(1, 1.0));
  scene.bridge().pass();
  const Json lease = parse_json(scene.hosts.files.at(*scene.hosts.open.begin() + ".json"), "lease");
  CHECK(lease["mirrors"] == Json{"http://lab:8080"});
}

TEST_CASE("units are cancelled when their round is over, and old weights are removed") {
  Scene scene;
  Bridge bridge = scene.bridge();
  open_job(scene.server, job_of(2, 0.5, 2));
  bridge.pass();
  scene.hosts.finish(example(1));
  const std::string late = *scene.hosts.open.begin();
  bridge.pass();
  Hosts& hosts = scene.hosts;
  for (int i = 0; i < 6000 && hosts.open.contains(late); ++i) {
    bridge.pass();
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  CHECK(!hosts.open.contains(late));
  while (hosts.open.empty()) bridge.pass();
  CHECK(hosts.open.size() == 2);  // those of round 2
  const auto weights = std::count_if(hosts.files.begin(), hosts.files.end(), [](const auto& file) {
    return file.first.ends_with(".safetensors");
  });
  CHECK(weights == 2);  // the late unit is not known to have ended
}

TEST_CASE("a unit that failed for good frees its partition") {
  Scene scene;
  Bridge bridge = scene.bridge();
  open_job(scene.server, job_of(1, 1.0));
  bridge.pass();
  const std::string first = *scene.hosts.open.begin();
  scene.hosts.fail();
  bridge.pass();
  CHECK(scene.hosts.open.size() == 1);
  CHECK(!scene.hosts.open.contains(first));
}

TEST_CASE("a bridge that was restarted keeps its leases") {
  Scene scene;
  open_job(scene.server, job_of(2, 1.0));
  scene.bridge().pass();
  const std::set<std::string> units = scene.hosts.open;
  Bridge bridge = scene.bridge();
  bridge.pass();
  CHECK(scene.hosts.open == units);
  scene.hosts.finish(example(1));
  scene.hosts.finish(example(1));
  bridge.pass();
  CHECK(status_of(scene.server).history.front().taken == 2);
}

TEST_CASE("a bridge serves job after job") {
  Scene scene;
  Bridge bridge = scene.bridge();
  for (int job = 0; job < 2; ++job) {
    open_job(scene.server, job_of(1, 1.0));
    while (scene.hosts.open.empty()) bridge.pass();
    scene.hosts.finish(example(1));
    while (status_of(scene.server).state != "finished") bridge.pass();
  }
}

TEST_CASE("jobs that files cannot carry are refused, and their leases given up") {
  Scene scene;
  rounds::JobSpec job = job_of(1, 1.0);
  std::vector<std::string> mirrors{"http://lab:8080"};
  std::string reason;
  SECTION("compression with a memory") {
    job.compression.wire = rounds::Wire::dgc;
    reason = "compression \"dgc\"";
  }
  SECTION("elastic rules") {
    job.rule = rounds::complete({"aeasgd", {}});
    job.local.steps = 5;
    reason = "its own weights";
  }
  SECTION("mirrors that hosts cannot reach") {
    job.mirrors = {"http://127.0.0.1:8080"};
    mirrors = {};
    reason = "cannot reach its mirrors";
  }
  open_job(scene.server, job);
  Bridge bridge = scene.bridge(mirrors);
  CHECK_THROWS_WITH(bridge.pass(), Catch::Contains(reason));
  CHECK(scene.hosts.open.empty());
  aggregator::testing::Worker other(scene.server, "other");
  CHECK(other.ask()["state"] == "task");
}
