// SPDX-License-Identifier: Apache-2.0
//
// One node in rounds trains like `fragtrain fit`. A node sends start - end, which rounds the last
// bit of some weights, and training magnifies that by an amount that depends on the processor. So a
// plain loop stands between the two: it equals the run, and with that rounding it equals the job.
#include <catch2/catch.hpp>
#include <cmath>
#include <cstdlib>
#include <limits>

#include "libfrag/base/file.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "tests/support/support.h"
#include "trainer/data/fragment_loader.h"
#include "trainer/data/task_plan.h"
#include "trainer/fit/fit.h"
#include "trainer/grid/simulation/simulated_training.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;

namespace {

constexpr std::int64_t kRounds = 5;
// Each round also rounds the moving averages, but no step depends on them.
constexpr double kLastBits = kRounds * double{std::numeric_limits<float>::epsilon()};

// The settings that a run and a job have in common, with these changes.
Json settings_with(const Json& changes) {
  Json settings{{"batch", 8},
                {"optimizer", "nesterov"},
                {"learning_rate", 0.02},
                {"momentum", 0.9},
                {"augment", "turns,noise"}};
  settings.update(changes);
  return settings;
}

JobFile one_node_job(const Json& changes) {
  std::string toml =
      "mirrors = ['http://127.0.0.1:1']\ninput = 16\nnodes = 1\nrounds = 5\nquorum = 1.0\n"
      "[sample]\ncount = 27\nseed = 3\n[local]\n";
  const Json settings = settings_with(changes);
  for (const auto& [key, value] : settings.items()) toml += key + " = " + value.dump() + "\n";
  return parse_job_file(toml, "job");
}

FitConfig one_fit(const std::string& run, const Json& changes) {
  Json training = settings_with(changes);
  training["epochs"] = kRounds;
  return {.run = run, .count = 27, .seed = 3, .input = 16, .training = training, .quiet = true};
}

rounds::ModelWeights last_weights(const PreparedJob& job, const std::string& dataset) {
  SimulatedTraining work(job, {dataset}, std::nullopt);
  run_virtual_rounds(job.job, {.workers = 1}, work, nullptr);
  return rounds::trained_network(
      rounds::read_weights(rounds::parse_weights(work.newest_weights())));
}

std::vector<float> parameters_of_model(const rounds::ModelWeights& weights) {
  return rounds::floats_of(weights, rounds::parameters_of(weights.layout));
}

double distance(const std::vector<float>& one, const std::vector<float>& other) {
  REQUIRE(one.size() == other.size());
  double difference = 0, norm = 0;
  for (std::size_t i = 0; i < one.size(); ++i) {
    difference += std::pow(static_cast<double>(one[i]) - other[i], 2);
    norm += std::pow(static_cast<double>(other[i]), 2);
  }
  return std::sqrt(difference / norm);
}

void round_as_sent(const rounds::ModelWeights& start, Network& network) {
  rounds::ModelWeights end = network.numbers();
  for (const rounds::TensorInfo& tensor : end.layout.tensors) {
    if (tensor.kind != rounds::TensorKind::parameter) continue;
    const std::vector<float>& before = start.of(tensor).floats;
    std::vector<float>& after = end.of(tensor).floats;
    for (std::size_t i = 0; i < after.size(); ++i) after[i] = before[i] - (before[i] - after[i]);
  }
  network.load(end, "rounded");
}

enum class EpochEnd { exact, as_sent };

// Trains with the same settings in a run and in a job.
struct OneNode {
  test::TempDir dir;
  std::string dataset = test::small_dataset(dir).string();

  std::vector<float> fitted(const Json& settings) const {
    const test::TempDir run;
    const FitConfig config = one_fit(run / "run", settings);
    const FitPlan plan{.training = {.split = "train", .count = {}}, .run = config.run};
    fit(FitTask(config, *open_access({dataset}), plan));
    return parameters_of_model(rounds::read_weights(load_weights(config.run)));
  }

  std::vector<float> looped(const Json& settings, EpochEnd end) const {
    const FitConfig config = one_fit(dir / "unused", settings);
    const FitPlan plan{.training = {.split = "train", .count = {}}, .run = config.run};
    const auto access = open_access({dataset});
    const FitTask task(config, *access, plan);
    Network network = task.new_network();
    Training training(network, task.settings());
    FragmentLoader loader(*access, network.normaliser(), task.loader_plan(network.input()));
    for (std::int64_t epoch = 0; epoch < kRounds; ++epoch) {
      const rounds::ModelWeights start = network.numbers();
      training.epoch(loader, epoch);
      if (end == EpochEnd::as_sent) round_as_sent(start, network);
    }
    const Training::Averaged averaged(training);
    return parameters_of_model(network.numbers());
  }

  std::vector<float> trained(const Json& settings) const {
    const JobFile file = one_node_job(settings);
    return parameters_of_model(last_weights(prepare_job(file, {dataset}), dataset));
  }
};

}  // namespace

TEST_CASE_METHOD(OneNode, "one node in rounds ends with the weights of `fragtrain fit`") {
  const Json plain{{"schedule", "constant"}, {"warmup", "0%"}};
  const std::vector<float> usual = trained(plain);
  CHECK(distance(usual, looped(plain, EpochEnd::as_sent)) < kLastBits);
  for (const char* changed :
       {R"({"schedule": "cosine"})", R"({"warmup": "30%"})", R"({"schedule": "step"})",
        R"({"schedule": "step", "step_every": 3, "step_factor": 0.5})",
        R"({"label_smoothing": 0.3})", R"({"ema": 0.99})", R"({"mixup": 1})", R"({"cutmix": 1})",
        R"({"class_weights": "1,3,0.5"})", R"({"layer_decay": 0.5})", R"({"optimizer": "muon"})",
        R"({"head_rate": 3})", R"({"schedule": "linear"})", R"({"augment": "alternate,shift"})"}) {
    INFO(changed);
    Json settings = plain;
    settings.update(Json::parse(changed));
    CHECK(distance(fitted(settings), looped(settings, EpochEnd::exact)) == 0);
    const std::vector<float> wanted = looped(settings, EpochEnd::as_sent);
    CHECK(distance(trained(settings), wanted) < kLastBits);
    CHECK(distance(usual, wanted) > 1e-4);  // a job that ignores the setting
  }
}

// In bfloat16, the rounding between two rounds would grow into a difference.
TEST_CASE_METHOD(OneNode, "a job computes in mixed precision if asked to") {
  const double apart = distance(trained({{"precision", "mixed"}}), trained(Json::object()));
  CHECK(apart > 1e-5);
  CHECK(apart < 0.05);
}

TEST_CASE_METHOD(OneNode, "a moving average spans the rounds, wherever the optimizer's memory is") {
  const std::string state = GENERATE(as<std::string>{}, "fresh", "mean");
  // Without momentum, the optimizer has no memory that a fresh one would miss.
  const Json settings{
      {"schedule", "constant"}, {"optimizer", "sgd"}, {"momentum", 0}, {"ema", 0.99}};
  Json of_job = settings;
  of_job["state"] = state;
  Json last = settings;
  last["ema"] = 0;
  const std::vector<float> average = looped(settings, EpochEnd::as_sent);
  CHECK(distance(trained(of_job), average) < kLastBits);
  CHECK(distance(trained(last), average) > 1e-4);
}

TEST_CASE_METHOD(OneNode, "the memory of muon may travel with the weights") {
  const Json settings{{"schedule", "linear"}, {"optimizer", "muon"}};
  Json of_job = settings;
  of_job["state"] = "mean";
  const std::vector<float> wanted = looped(settings, EpochEnd::as_sent);
  CHECK(distance(trained(of_job), wanted) < kLastBits);
  of_job["state"] = "fresh";
  CHECK(distance(trained(of_job), wanted) > 1e-3);
}

TEST_CASE("one node in rounds gets the batches of `fragtrain fit`") {
  const test::TempDir dir;
  const auto access = open_access({test::small_dataset(dir).string()});
  const rounds::JobSpec job = one_node_job(Json::object()).job;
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
