// SPDX-License-Identifier: Apache-2.0
//
// One node in rounds trains like `fragtrain fit`.
#include <catch2/catch.hpp>
#include <cmath>
#include <cstdlib>

#include "libfrag/base/file.h"
#include "tests/support/support.h"
#include "trainer/data/fragment_loader.h"
#include "trainer/jobs/simulation/simulated_training.h"
#include "trainer/jobs/worker/task_plan.h"
#include "trainer/runs/fit.h"

using namespace frag;
using namespace frag::trainer;

namespace {

constexpr std::int64_t kRounds = 5;

// The settings of one_fit() as a job.
std::string one_node_job(const std::string& schedule) {
  return "mirrors = ['http://127.0.0.1:1']\ninput = 16\nnodes = 1\nrounds = 5\nquorum = 1.0\n"
         "[local]\nbatch = 8\noptimizer = 'nesterov'\nlearning_rate = 0.02\nmomentum = 0.9\n"
         "augment = 'turns,noise'\n" +
         schedule + "[sample]\ncount = 27\nseed = 3\n";
}

FitConfig one_fit(const std::string& run, const std::string& schedule) {
  return {.run = run,
          .epochs = kRounds,
          .count = 27,
          .seed = 3,
          .input = 16,
          .batch = 8,
          .optimiser = "nesterov",
          .learning_rate = 0.02,
          .momentum = 0.9,
          .schedule = schedule,
          .warmup = "0%",
          .augment = "turns,noise",
          .quiet = true};
}

rounds::ModelWeights last_weights(const PreparedJob& job, const std::string& dataset) {
  SimulatedTraining work(job, {dataset}, std::nullopt);
  run_virtual_rounds(job.job, {.workers = 1}, work, nullptr);
  return rounds::read_weights(rounds::parse_weights(work.newest_weights()));
}

std::vector<float> parameters_of_model(const rounds::ModelWeights& weights) {
  return rounds::floats_of(weights, rounds::parameters_of(weights.layout));
}

}  // namespace

TEST_CASE("one node in rounds ends with the weights of `fragtrain fit`") {
  const std::string schedule = GENERATE(as<std::string>{}, "constant", "cosine");
  const test::TempDir dir;
  const std::string dataset = test::small_dataset(dir).string();
  const auto access = open_access({dataset});
  const FitConfig config = one_fit(dir / "run", schedule);
  const FitPlan plan{.training = {.split = "train", .count = {}}, .run = config.run};
  fit(FitTask(config, *access, plan));
  const auto fitted = parameters_of_model(rounds::read_weights(
      rounds::parse_weights(read_file(RunFolder(config.run, Existing::resume).weights_path()))));

  const JobFile file =
      parse_job_file(one_node_job("schedule = '" + schedule + "'\nwarmup = 0\n"), "job");
  const auto trained = parameters_of_model(last_weights(prepare_job(file, {dataset}), dataset));
  REQUIRE(trained.size() == fitted.size());
  double difference = 0, norm = 0;
  for (std::size_t i = 0; i < fitted.size(); ++i) {
    difference += std::pow(static_cast<double>(trained[i]) - fitted[i], 2);
    norm += std::pow(static_cast<double>(fitted[i]), 2);
  }
  INFO(schedule << ": " << std::sqrt(difference / norm));
  CHECK(std::sqrt(difference / norm) < 1e-5);
}

TEST_CASE("one node in rounds gets the batches of `fragtrain fit`") {
  const test::TempDir dir;
  const auto access = open_access({test::small_dataset(dir).string()});
  const rounds::JobSpec job = parse_job_file(one_node_job(""), "job").job;
  const InputShape shape = natural_shape(access->catalog(), 16);
  const Normaliser normaliser({.model = "small",
                               .classes = access->catalog().classes(),
                               .channels = shape.channels,
                               .mean = std::vector<double>(3),
                               .deviation = std::vector<double>(3, 1)});
  std::vector<FragmentSet> sets;
  for (std::uint64_t round = 0; round < 2; ++round)
    sets.push_back(read_fragments(*access, sample_of_part(job.sample, round, 0, 1), shape, "test"));
  LoaderPlan plan{.sample = job.sample,
                  .epochs = 2,
                  .batch = 8,
                  .shape = shape,
                  .augment = parse_augmentation(job.local.augment),
                  .seed = job.sample.seed};
  FragmentLoader loader(*access, normaliser, plan);
  for (std::int64_t round = 0; round < 2; ++round) {
    rounds::Lease lease;
    lease.local = job.local;
    lease.sample = sample_of_part(job.sample, static_cast<std::uint64_t>(round), 0, 1);
    TrainSettings settings = plan_task(lease).training;
    settings.first_epoch = round;
    SetFeed set(sets[static_cast<std::size_t>(round)], normaliser, settings, 3);
    set.begin(0, 0);
    loader.begin(round, 0);
    while (const Batch* wanted = loader.next()) {
      const Batch* batch = set.next();
      REQUIRE(batch != nullptr);
      CHECK(batch->ids == wanted->ids);
      CHECK(batch->pixels == wanted->pixels);
    }
    CHECK(set.next() == nullptr);
  }
}
