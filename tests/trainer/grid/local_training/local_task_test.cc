// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/network_learner.h"

#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/rounds/result_reader.h"
#include "libfrag/rounds/result_writer.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "tests/support/support.h"
#include "tests/trainer/grid/local_training/task_scene.h"
#include "trainer/distributed/worker/lease_checks.h"
#include "trainer/grid/local_training/kept_optimiser.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// The task of round `round` whose worker's newest accepted task is `accepted`.
rounds::Lease lease_of_round(std::int64_t round, const std::string& accepted) {
  rounds::Lease lease = lease_of_part(0);
  lease.task = "1-" + std::to_string(round) + "-0-1";
  lease.round = round;
  lease.sample.round = static_cast<std::uint64_t>(round);
  lease.accepted = accepted;
  lease.local = {.steps = 2, .batch = 8};
  return lease;
}

rounds::Lease elastic(const rounds::Lease& lease, double share) {
  return with_rule(lease, {"aeasgd", {{"rho", share / lease.local.learning_rate}}});
}

double norm(const std::vector<float>& numbers) {
  double sum = 0;
  for (const float number : numbers) sum += static_cast<double>(number) * number;
  return std::sqrt(sum);
}

double norm_of_difference(std::vector<float> one, const std::vector<float>& two) {
  for (std::size_t i = 0; i < one.size(); ++i) one[i] -= two[i];
  return norm(one);
}

std::int64_t sent_entries(const rounds::ModelWeights& result) {
  return result.layout.find("sparse.indices")->shape.at(0);
}

}  // namespace

TEST_CASE("a lease gives the same bytes again, and another part or sample gives others") {
  TaskScene scene;
  const rounds::ModelWeights once = scene.result(lease_of_part(0));
  CHECK(scene.result(lease_of_part(0)).layout.report["fragments"] == 24);
  const auto bytes = scene.parameters(once);
  CHECK(scene.parameters(scene.result(lease_of_part(0))) == bytes);
  CHECK(scene.parameters(scene.result(lease_of_part(1))) != bytes);
  rounds::Lease other_draw = lease_of_part(0);
  other_draw.sample.round = 7;
  CHECK(scene.parameters(scene.result(other_draw)) != bytes);
  CHECK(rounds::layout_mismatch(once.layout, scene.start.layout).empty());
}

// So a node that kept its own statistics, as in FedBN, would learn the same.
TEST_CASE("statistics of batch norm do not change what a task learns") {
  TaskScene scene;
  scene.card.model = "resnet18_small";
  scene.start = Network(scene.card, 1).numbers();
  rounds::Lease lease = lease_of_part(0);
  lease.model = scene.card.model;
  lease.local.steps = 1;
  const auto learned = scene.parameters(scene.result(lease));
  for (std::size_t i = 0; i < scene.start.numbers.size(); ++i) {
    if (scene.start.layout.tensors[i].kind != rounds::TensorKind::buffer) continue;
    for (float& number : scene.start.numbers[i].floats) number += 0.5f;
  }
  CHECK(scene.parameters(scene.result(lease)) == learned);
}

TEST_CASE("a result names its task and reports the training") {
  TaskScene scene;
  rounds::Lease lease = lease_of_part(0);
  lease.local.steps = 2;
  const auto report = rounds::result_report_from_json(scene.result(lease).layout.report);
  CHECK(report.task == lease.task);
  CHECK(report.steps == 2);
  CHECK(report.fragments == 16);  // of 24, in batches of 8
  CHECK(report.loss > 0);
  lease.local.steps = 0;
  const auto whole = rounds::result_report_from_json(scene.result(lease).layout.report);
  CHECK(whole.steps == 6);
  CHECK(whole.fragments == 24);
}

TEST_CASE("as many steps as the epochs have train the same weights") {
  TaskScene scene;
  rounds::Lease lease = lease_of_part(0);
  const auto epochs = scene.parameters(scene.result(lease));
  lease.local.steps = 6;
  CHECK(scene.parameters(scene.result(lease)) == epochs);
  lease.local.steps = 7;
  CHECK(scene.parameters(scene.result(lease)) != epochs);
}

TEST_CASE("every setting of the lease reaches the training") {
  rounds::Lease lease = lease_of_part(0);
  lease.local = {.epochs = 3,
                 .batch = 4,
                 .optimizer = OptimiserKind::adamw,
                 .learning_rate = 0.5,
                 .momentum = 0.25,
                 .weight_decay = 0.125,
                 .clip = 2,
                 .augment = "mirror,noise"};
  const TrainSettings settings = plan_task(with_rule(lease, {"fedprox", {{"mu", 0.75}}})).training;
  CHECK(settings.optimizer == OptimiserKind::adamw);
  CHECK(settings.batch == 4);
  CHECK(settings.learning_rate == 0.5);
  CHECK(settings.momentum == 0.25);
  CHECK(settings.weight_decay == 0.125);
  CHECK(settings.clip == 2);
  CHECK(settings.augment == "mirror,noise");
  CHECK(settings.proximal == 0.75);
  lease.local.augment = "spin";
  CHECK(test::error_of([&] { plan_task(lease); }).code() == Errc::bad_input);
}

TEST_CASE("an optimizer continues from the worker's last task") {
  TaskScene scene;
  const auto second = [&](OptimizerState state, const std::string& accepted) {
    TaskMemory memory;
    rounds::Lease first = lease_of_round(1, ""), next = lease_of_round(2, accepted);
    first.local.state = next.local.state = state;
    scene.result(first, memory);
    const auto numbers = scene.parameters(scene.result(next, memory));
    CHECK(scene.parameters(scene.result(next, memory)) == numbers);  // a repeated task
    return numbers;
  };
  const auto fresh = second(OptimizerState::fresh, "1-1-0-1");
  CHECK(norm(second(OptimizerState::worker, "1-1-0-1")) > 1.05 * norm(fresh));
  CHECK(second(OptimizerState::worker, "") == fresh);  // the first result did not count
}

TEST_CASE("the mean optimizer travels with the weights") {
  TaskScene scene;
  rounds::Lease lease = lease_of_round(1, "");
  const auto fresh = scene.parameters(scene.result(lease));
  lease.local.state = OptimizerState::mean;
  Network network(scene.card, scene.start, "test");
  Training training(network, plan_task(lease).training);
  scene.start = with_optimiser(scene.start, training, lease.local.state);
  const auto first = scene.result(lease);
  CHECK(scene.parameters(first) == fresh);
  CHECK(rounds::layout_mismatch(first.layout, scene.start.layout).empty());
  training.epoch(scene.set, 0);
  scene.start = with_optimiser(rounds::trained_network(scene.start), training, lease.local.state);
  CHECK(norm(scene.parameters(scene.result(lease))) > 1.05 * norm(fresh));
}

TEST_CASE("an optimizer starts from zero if its state cannot be kept") {
  const test::TempDir dir;
  test::write_text(dir / "file", "");
  TaskScene scene;
  TaskMemory memory(dir / "file/folder");
  rounds::Lease lease = lease_of_round(1, "");
  const auto fresh = scene.parameters(scene.result(lease));
  lease.local.state = OptimizerState::worker;
  CHECK(scene.parameters(scene.result(lease, memory)) == fresh);
}

TEST_CASE("the proximal term keeps the weights near the starting ones") {
  TaskScene scene;
  const double free = norm(scene.parameters(scene.result(lease_of_part(0))));
  const double held =
      norm(scene.parameters(scene.result(with_rule(lease_of_part(0), {"fedprox", {{"mu", 5}}}))));
  CHECK(held > 0);
  CHECK(held < 0.9 * free);
}

TEST_CASE("the proximal term does not change the first step") {
  TaskScene scene;
  rounds::Lease lease = lease_of_part(0);
  lease.local.steps = 1;
  CHECK(scene.parameters(scene.result(lease)) ==
        scene.parameters(scene.result(with_rule(lease, {"fedprox", {{"mu", 5}}}))));
}

TEST_CASE("elastic: the first task sends no change, the next one sends the difference") {
  TaskScene scene;
  TaskMemory memory;
  const auto first = scene.result(elastic(lease_of_round(1, ""), 0.25), memory);
  CHECK(norm(scene.parameters(first)) == 0);

  // The first task moves W as a plain task moves the centre.
  const std::vector<float> moved = scene.parameters(scene.result(lease_of_round(1, "")));
  const auto second =
      scene.parameters(scene.result(elastic(lease_of_round(2, "1-1-0-1"), 0.25), memory));
  REQUIRE(second.size() == moved.size());
  // E = a (W - c) with W - c = -moved, and -E is sent.
  std::vector<float> wanted = moved;
  for (float& number : wanted) number *= 0.25f;
  CHECK(norm_of_difference(second, wanted) < 1e-5 * norm(wanted));
}

TEST_CASE("elastic: the difference of a refused result is sent later") {
  TaskScene scene;
  const auto task = [&](std::int64_t round, const std::string& accepted, TaskMemory& memory) {
    return scene.parameters(scene.result(elastic(lease_of_round(round, accepted), 0.5), memory));
  };
  const auto third = [&](const std::string& accepted) {
    TaskMemory memory;
    task(1, "", memory);
    task(2, "1-1-0-1", memory);
    return task(3, accepted, memory);
  };
  // The centre never moves here. So if the second difference is given back, the third is larger by
  // half of it.
  TaskMemory memory;
  task(1, "", memory);
  std::vector<float> wanted = task(2, "1-1-0-1", memory);
  for (float& number : wanted) number *= 0.5f;
  const auto taken = third("1-2-0-1");
  auto refused = third("1-1-0-1");
  for (std::size_t i = 0; i < refused.size(); ++i) refused[i] -= taken[i];
  CHECK(norm_of_difference(refused, wanted) < 1e-5 * norm(wanted));
}

TEST_CASE("compression: a result has few entries of the matrices, and all other tensors") {
  TaskScene scene;
  rounds::Lease lease = lease_of_round(1, "");
  lease.compression = {.wire = rounds::Wire::dgc, .ratio = 0.01, .momentum = 0.9, .warmup = 0};
  const auto result = scene.result(lease);
  std::uint64_t entries = 0;
  for (const auto& tensor : rounds::sparse_parameters_of(scene.start.layout)) {
    entries += tensor.elements();
    CHECK(result.layout.find(tensor.name) == nullptr);
  }
  CHECK(sent_entries(result) > 0);
  CHECK(sent_entries(result) < static_cast<std::int64_t>(entries / 50));
  CHECK(rounds::layout_mismatch(result.layout, scene.start.layout).empty());
}

TEST_CASE("compression: the warm-up follows the part's samples, not the server's steps") {
  TaskScene scene;
  rounds::Lease lease = lease_of_round(1, "");
  lease.compression = {.wire = rounds::Wire::dgc, .ratio = 0.01, .momentum = 0.9, .warmup = 4};
  const auto in_first_step = sent_entries(scene.result(lease));
  lease.round = 500;
  CHECK(sent_entries(scene.result(lease)) == in_first_step);
}

TEST_CASE("compression: every change is either sent or kept, also after a refusal") {
  TaskScene scene;
  rounds::Lease lease = lease_of_round(1, "");
  lease.compression = {.wire = rounds::Wire::dgc, .ratio = 0.05, .momentum = 0, .warmup = 0};
  const std::vector<float> change = rounds::floats_of(
      scene.result(lease_of_round(1, "")), rounds::sparse_parameters_of(scene.start.layout));
  for (const bool taken : {true, false}) {
    TaskMemory memory;
    const auto sent = rounds::floats_of(
        scene.result(lease, memory), {*scene.result(lease, memory).layout.find("sparse.values")});
    rounds::Lease next = lease;
    next.task = "1-2-0-1";
    next.accepted = taken ? lease.task : "";
    KeptNumbers kept = memory.begin(key_of(next));
    std::vector<float> rest = kept.at("rest");
    const double left = norm(rest);
    CHECK(left * left + (taken ? norm(sent) * norm(sent) : 0) ==
          Approx(norm(change) * norm(change)).epsilon(1e-6));
  }
}

TEST_CASE("compression: an elastic rule is refused") {
  rounds::Lease lease = lease_of_round(1, "");
  lease.compression.wire = rounds::Wire::dgc;
  CHECK(plan_task(lease).keeps);
  lease = elastic(lease, 0.5);
  CHECK(test::error_of([&] { plan_task(lease); }).code() == Errc::bad_input);
  lease.compression.wire = rounds::Wire::fp16;
  CHECK(plan_task(lease).keeps);
}

TEST_CASE("weights of another model than the lease's are refused") {
  const FragmentSet set = test::striped_set(3);
  const rounds::TensorLayout start = Network(test::striped_card(set), 1).numbers().layout;
  rounds::Lease lease = lease_of_part(0);
  CHECK(card_of_lease(lease, start).input == 32);
  lease.model = "tcnn3";
  CHECK(test::error_of([&] { card_of_lease(lease, start); }).code() == Errc::bad_input);
}

TEST_CASE("weights of another module than the lease's are refused") {
  const FragmentSet set = test::striped_set(3);
  rounds::TensorLayout start = Network(test::striped_card(set), 1).numbers().layout;
  ModelCard card = test::striped_card(set);
  card.model = kTorchScript;
  card.module_sha256 = std::string(64, 'a');
  start.card = to_json(card);
  rounds::Lease lease = lease_of_part(0);
  lease.model = kTorchScript;
  lease.module_sha256 = std::string(64, 'a');
  CHECK(card_of_lease(lease, start).module_sha256 == lease.module_sha256);
  lease.module_sha256 = std::string(64, 'b');
  CHECK(test::error_of([&] { card_of_lease(lease, start); }).code() == Errc::bad_input);
}

TEST_CASE("a worker runs only modules that its operator allowed") {
  const std::vector<ModuleFile> modules{
      {.name = "a.pt", .bytes = "a", .sha256 = std::string(64, 'a')},
      {.name = "b.pt", .bytes = "b", .sha256 = std::string(64, 'b')}};
  CHECK(module_of_job(1, "", modules) == nullptr);
  CHECK(module_of_job(1, std::string(64, 'b'), modules) == &modules[1]);
  const std::string other(64, 'c');
  const Error error = test::error_of([&] { module_of_job(1, other, modules); });
  CHECK(error.code() == Errc::refused);
  CHECK(std::string(error.what()).find(other) != std::string::npos);
  CHECK(std::string(error.what()).find("a.pt (aaaaaaaaaaaa), b.pt (bbbbbbbbbbbb)") !=
        std::string::npos);
}
