// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/task_checkpoint.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"
#include "tests/trainer/grid/local_training/task_scene.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("a task that was interrupted resumes after its last epoch and gives the same bytes") {
  TaskScene scene;
  const test::TempDir folder;
  for (const char* rule : {"mean", "fedprox"}) {
    rounds::Lease lease = with_rule(lease_of_part(0), {rule, {}});
    lease.local.epochs = 4;
    const TaskPlan plan = plan_task(lease);
    TaskInput input{.plan = plan, .start = scene.start, .card = scene.card, .sample = scene.sample};
    TaskMemory memory;
    const std::string whole = do_task(input, memory).file;

    input.checkpoint = folder / rule;
    const auto end_in_third_epoch = [](const TaskProgress& progress) {
      if (progress.steps == 8) throw Error(Errc::interrupted, "killed");
    };
    CHECK_THROWS(do_task(input, memory, end_in_third_epoch));
    std::vector<std::int64_t> steps;
    const TaskResult resumed = do_task(
        input, memory, [&](const TaskProgress& progress) { steps.push_back(progress.steps); });
    CHECK(steps.front() == 7);  // three batches an epoch
    CHECK(rounds::parse_weights(resumed.file).layout.report["fragments"] == 24);
    const auto numbers = [&](const std::string& file) {
      return scene.parameters(rounds::read_weights(rounds::parse_weights(file)));
    };
    CHECK(numbers(resumed.file) == numbers(whole));
  }
}

TEST_CASE("a checkpoint of another task or of other data, or a damaged one, is not used") {
  TaskScene scene;
  const test::TempDir folder;
  const std::filesystem::path checkpoint = folder / "checkpoint";
  const auto first_step = [&](std::int64_t part) {
    const TaskPlan plan = plan_task(lease_of_part(part));
    TaskMemory memory;
    std::vector<std::int64_t> steps;
    do_task({.plan = plan,
             .start = scene.start,
             .card = scene.card,
             .sample = scene.sample,
             .checkpoint = checkpoint},
            memory, [&](const TaskProgress& progress) { steps.push_back(progress.steps); });
    return steps.front();
  };
  CHECK(first_step(0) == 1);
  CHECK(first_step(0) == 4);
  CHECK(first_step(1) == 1);
  const test::StripedDataset other(24, 2);
  scene.sample = other.sample();
  CHECK(first_step(1) == 1);
  std::filesystem::resize_file(checkpoint, 100);
  CHECK(first_step(1) == 1);
}
