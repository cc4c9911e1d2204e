// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/task_sample.h"

#include <catch2/catch.hpp>
#include <map>

#include "tests/trainer/striped_dataset.h"

using namespace frag;
using namespace frag::trainer;

namespace {

using Sightings = std::map<FragmentId, std::vector<std::vector<float>>>;

// The pixels with which each fragment trains in the tasks of one partition.
Sightings sightings_in(const TrainSpec& local, SampleSpec spec, std::int64_t tasks) {
  const test::StripedDataset dataset(15);
  const Normaliser normaliser(test::striped_card(test::striped_set(3)));
  TrainSettings settings{local};
  settings.augment = "alternate";
  Sightings seen;
  for (std::int64_t task = 0; task < tasks; ++task) {
    spec.round = task;
    const TaskSample sample = draw_task_sample(dataset.sample().access, spec);
    const LoaderPlan plan = plan_of_task(sample, settings, {.edge = 32, .channels = 1}, task);
    FragmentLoader loader(*sample.access, normaliser, plan);
    for (std::int64_t epoch = 0; epoch < plan.epochs; ++epoch) {
      loader.begin(epoch, 0);
      while (const Batch* batch = loader.next()) {
        const float* first = batch->pixels.data();
        for (const FragmentId id : batch->ids) {
          seen[id].emplace_back(first, first + 32 * 32);
          first += 32 * 32;
        }
      }
    }
  }
  return seen;
}

}  // namespace

TEST_CASE("a fragment is mirrored every second time, however tasks go through their partition") {
  const TrainSpec local = GENERATE(
      TrainSpec{.batch = 4}, TrainSpec{.epochs = 3, .batch = 4, .batches = BatchOrder::even},
      TrainSpec{.steps = 2, .batch = 4, .batches = BatchOrder::even, .onward = true});
  const Sightings seen = sightings_in(local, {.policy = SamplePolicy::fixed_parts}, 6);
  REQUIRE(seen.size() == 15);
  for (const auto& [id, times] : seen) {
    REQUIRE(times.size() >= 3);
    for (std::size_t i = 1; i < times.size(); ++i) {
      CHECK((times[i] != times[i - 1]));
      CHECK((times[i] == times[i % 2]));
    }
  }
}

TEST_CASE("tasks a little longer than their partition mirror about half of the time") {
  const TrainSpec local{.steps = 6, .batch = 3, .batches = BatchOrder::even};
  for (const auto& [id, times] : sightings_in(local, {.policy = SamplePolicy::fixed_parts}, 20)) {
    const auto same = static_cast<double>(std::ranges::count(times, times.front()));
    CHECK(same == Approx(static_cast<double>(times.size()) / 2).margin(3));
  }
}

TEST_CASE("a window that returns in every second round still mirrors its fragments") {
  SampleSpec spec{.count = 3, .policy = SamplePolicy::hybrid};
  spec.keep = 0;
  spec.parts = 2;
  for (const auto& [id, times] : sightings_in({.batch = 3}, spec, 60))
    CHECK(std::ranges::count(times, times.front()) < std::ssize(times));
}
