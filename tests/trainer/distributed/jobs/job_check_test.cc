// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/jobs/job_check.h"

#include <catch2/catch.hpp>

#include "libfrag/fetch/access.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"
#include "trainer/data/task_plan.h"

using namespace frag;
using namespace frag::trainer;

namespace {

rounds::JobSpec small_job() {
  rounds::JobSpec job;
  job.nodes = 3;
  job.sample.count = 9;
  return job;
}

std::string fault_of_job(const rounds::JobSpec& job, const Catalog& catalog) {
  return test::error_of([&] { check_job(job, catalog); }).what();
}

}  // namespace

TEST_CASE("a job whose nodes cannot draw their samples is refused before submission") {
  const test::TempDir folder;
  const auto access = open_access({test::small_dataset(folder).string()});
  const Catalog& catalog = access->catalog();
  rounds::JobSpec job = small_job();
  CHECK_NOTHROW(check_job(job, catalog));
  job.sample.count = 100'000'000;
  CHECK(fault_of_job(job, catalog).rfind("the sample of node 0: ", 0) == 0);
  job = small_job();
  ClassWeights weights;
  for (const std::string& name : catalog.classes()) weights[name] = 1;
  job.sample.part_weights.assign(3, weights);
  CHECK_NOTHROW(check_job(job, catalog));
  job.sample.part_weights.at(1)["no such class"] = 1;
  CHECK(fault_of_job(job, catalog).rfind("the sample of node 1: ", 0) == 0);
  job = small_job();
  job.evaluation = rounds::Evaluation{.every = 1, .sample = {.split = "nowhere", .count = {}}};
  CHECK(fault_of_job(job, catalog).rfind("the sample of the evaluation: ", 0) == 0);
}

TEST_CASE("a job may rotate tiles, but not whole images") {
  const test::TempDir folder;
  rounds::JobSpec job = small_job();
  job.local.augment = "rotate";
  CHECK_NOTHROW(check_job(job, open_access({test::small_dataset(folder).string()})->catalog()));
  test::write_image_set(folder / "images", 3, 6, 40, 40);
  CutOptions options = test::small_cut(folder, "whole");
  options.recipe.fit = Fit::whole;
  options.recipe.angles = "0";
  cut(options);
  CHECK_THAT(fault_of_job(job, open_access({options.dataset})->catalog()),
             Catch::Contains("rotate"));
}

TEST_CASE("settings that contradict each other are refused before submission") {
  rounds::Lease lease;
  lease.compression.wire = rounds::Wire::dgc;
  CHECK_NOTHROW(plan_task(lease));
  lease.rule = rounds::complete({"aeasgd", {}});
  CHECK(test::error_of([&] { plan_task(lease); }).code() == Errc::bad_input);
}

TEST_CASE("dirichlet: whole weights for each node, determined by the seed") {
  const std::vector<std::string> classes{"a", "b", "c"};
  const auto table = dirichlet_weights(classes, 5, 0.5, 7);
  REQUIRE(table.size() == 5);
  CHECK(dirichlet_weights(classes, 5, 0.5, 7) == table);
  CHECK(dirichlet_weights(classes, 5, 0.5, 8) != table);
  for (const ClassWeights& row : table) {
    std::uint64_t sum = 0;
    for (const auto& [name, weight] : row) sum += weight;
    CHECK(row.size() == 3);
    CHECK(sum > 9'990);
    CHECK(sum <= kMaxWeightSum);
  }
}

TEST_CASE("dirichlet: all nodes together have as much of each class") {
  std::map<std::string, double> sums;
  for (const ClassWeights& row : dirichlet_weights({"a", "b", "c", "d"}, 8, 0.5, 3)) {
    for (const auto& [name, weight] : row) sums[name] += static_cast<double>(weight);
  }
  for (const auto& [name, sum] : sums) CHECK(sum == Approx(20'000).epsilon(0.02));
}

TEST_CASE(
    "dirichlet: a small concentration gives each node nearly one class, a large one equal shares") {
  const std::vector<std::string> classes{"a", "b", "c", "d"};
  const auto mean_largest = [&](double concentration) {
    double sum = 0;
    for (const ClassWeights& row : dirichlet_weights(classes, 200, concentration, 1)) {
      std::uint64_t largest = 0;
      for (const auto& [name, weight] : row) largest = std::max(largest, weight);
      sum += static_cast<double>(largest) / 10'000;
    }
    return sum / 200;
  };
  CHECK(mean_largest(0.001) > 0.98);
  CHECK(mean_largest(1000) < 0.28);
}
