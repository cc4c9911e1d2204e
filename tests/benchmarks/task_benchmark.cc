// SPDX-License-Identifier: Apache-2.0
//
// Does a worker's tasks one after the other: with the optimizer's state kept in a folder, and with
// a fresh one in each task.
//
//   task_benchmark FOLDER [TASKS]
//
// Prints the median time of the first ten steps of a task and of its later ones, and their ratio.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>
#include <vector>

#include "tests/trainer/learning_sets.h"
#include "tests/trainer/striped_dataset.h"
#include "trainer/grid/local_training/network_learner.h"

using namespace frag;
using namespace frag::trainer;

namespace {

constexpr std::int64_t kSteps = 60, kFirst = 10;

rounds::Lease lease_of(std::int64_t round, OptimizerState state) {
  rounds::Lease lease;
  const auto name = [](std::int64_t of) { return "1-" + std::to_string(of) + "-0-1"; };
  lease.task = name(round);
  lease.accepted = round > 1 ? name(round - 1) : "";
  lease.job = 1;
  lease.round = round;
  lease.model = "small";
  lease.local = {.steps = kSteps, .batch = 16};
  lease.local.optimizer = OptimiserKind::nesterov;
  lease.local.state = state;
  lease.sample.round = static_cast<std::uint64_t>(round);
  return lease;
}

double median(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

void time_tasks(const char* name, OptimizerState state, TaskMemory& memory, std::int64_t tasks) {
  using Clock = std::chrono::steady_clock;
  const FragmentSet set = test::striped_set(kSteps * 16);
  const test::StripedDataset dataset(kSteps * 16);
  const TaskSample sample = dataset.sample();
  const ModelCard card = test::striped_card(set);
  const rounds::ModelWeights start = Network(card, 1).numbers();
  std::vector<double> first, later;
  for (std::int64_t round = 1; round <= tasks; ++round) {
    const TaskPlan plan = plan_task(lease_of(round, state));
    std::vector<Clock::time_point> ends;
    do_task({.plan = plan, .start = start, .card = card, .sample = sample}, memory,
            [&](const TaskProgress&) { ends.push_back(Clock::now()); });
    for (std::size_t i = 1; i < ends.size() && round > 1; ++i) {
      std::vector<double>& times = i <= kFirst ? first : later;
      times.push_back(std::chrono::duration<double, std::milli>(ends[i] - ends[i - 1]).count());
    }
  }
  std::printf("%s state: first ten steps %.3f ms, later %.3f ms, ratio %.3f\n", name, median(first),
              median(later), median(first) / median(later));
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) return std::fprintf(stderr, "usage: task_benchmark FOLDER [TASKS]\n"), 2;
  const std::int64_t tasks = argc > 2 ? std::stoll(argv[2]) : 20;
  keep_freed_memory();
  set_compute_threads(1);
  TaskMemory memory(argv[1]);
  time_tasks("kept", OptimizerState::worker, memory, tasks);
  time_tasks("fresh", OptimizerState::fresh, memory, tasks);
  return 0;
}
