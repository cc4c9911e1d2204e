// SPDX-License-Identifier: Apache-2.0
//
// Low-rank adapters, against the training of all weights of the same network.
#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/weights/optimiser_tensors.h"
#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/nn/training/training.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kRankOfTest = 3;

TrainSettings one_plain_step(std::int64_t adapters, Precision precision = Precision::full) {
  return {{.batch = 6,
           .learning_rate = 1,
           .momentum = 0,
           .augment = "none",
           .freeze = 2,
           .precision = precision,
           .adapters = adapters}};
}

// Its adapters and layer scales have an effect.
rounds::ModelWeights adapted_weights(const FragmentSet& set, bool swiglu) {
  ModelCard card = test::striped_card(set, kTransformer);
  card.transformer = {.patch = 8,
                      .width = 32,
                      .depth = 3,
                      .heads = 2,
                      .hidden = 48,
                      .swiglu = swiglu,
                      .layer_scale = !swiglu,
                      .pooling = TokenPooling::class_and_mean};
  Network network(card, 1);
  network.add_adapters(one_plain_step(kRankOfTest), 1);
  rounds::ModelWeights weights = network.numbers();
  SplitMix64 random(1);
  for (rounds::TensorNumbers& numbers : weights.numbers) {
    for (float& one : numbers.floats) one += static_cast<float>(0.4 * (random.uniform() - 0.5));
  }
  return weights;
}

rounds::ModelWeights gradients_of(const rounds::ModelWeights& weights,
                                  const TrainSettings& settings, const FragmentSet& set) {
  Network network(weights, "weights");
  Training(network, settings).epoch(set, 0);
  return rounds::change_from(weights, network.numbers());
}

const std::vector<float>& floats_named(const rounds::ModelWeights& weights,
                                       const std::string& name) {
  return weights.of(*weights.layout.find(name)).floats;
}

double relative_distance(const std::vector<float>& found, const std::vector<float>& expected) {
  double squares = 0, size = 0;
  for (std::size_t i = 0; i < expected.size(); ++i) {
    squares += std::pow(found.at(i) - expected[i], 2);
    size += std::pow(expected[i], 2);
  }
  return std::sqrt(squares / size);
}

}  // namespace

TEST_CASE("the gradients of adapters follow from those of the weights that they are merged into") {
  const FragmentSet set = test::striped_set(6);
  const rounds::ModelWeights weights = adapted_weights(set, GENERATE(false, true));
  const Precision precision = GENERATE(Precision::full, Precision::mixed);
  if (precision == Precision::mixed && Network(weights, "").pack(precision) != precision) return;
  const rounds::ModelWeights found =
      gradients_of(weights, one_plain_step(kRankOfTest, precision), set);
  const rounds::ModelWeights whole =
      gradients_of(rounds::trained_network(weights), one_plain_step(0), set);

  const rounds::Adapters adapters = rounds::adapters_in(weights.layout);
  REQUIRE(adapters.size() == 8);
  for (const auto& adapter : adapters) {
    const std::string& layer = adapter.first;
    const std::vector<float>& down = floats_named(weights, layer + ".adapter_down");
    const std::vector<float>& up = floats_named(weights, layer + ".adapter_up");
    const std::vector<float>& of_weight = floats_named(whole, layer + ".weight");
    const std::size_t inputs = down.size() / kRankOfTest;
    std::vector<float> of_down(down.size()), of_up(up.size());
    for (std::size_t i = 0; i < of_weight.size(); ++i) {
      for (std::size_t r = 0; r < kRankOfTest; ++r) {
        of_down[r * inputs + i % inputs] += up[i / inputs * kRankOfTest + r] * of_weight[i];
        of_up[i / inputs * kRankOfTest + r] += of_weight[i] * down[r * inputs + i % inputs];
      }
    }
    INFO(layer);
    const double limit = precision == Precision::full ? 1e-3 : 0.1;
    CHECK(relative_distance(floats_named(found, layer + ".adapter_down"), of_down) < limit);
    CHECK(relative_distance(floats_named(found, layer + ".adapter_up"), of_up) < limit);
  }
}

TEST_CASE("only adapters and the last layer learn, and the merged network answers as they do") {
  const FragmentSet set = test::striped_set(14);
  const rounds::ModelWeights before = adapted_weights(set, false);
  Network network(before, "weights");
  TrainSettings settings = one_plain_step(kRankOfTest);
  settings.optimizer = OptimiserKind::adamw;
  settings.learning_rate = 0.01;
  {
    Training training(network, settings);
    training.epoch(set, 0);
    CHECK(training.optimiser_numbers().numbers.size() == 1 + 2 * (2 * 8 + 2));
  }
  const rounds::ModelWeights after = network.numbers();
  for (const rounds::TensorInfo& tensor : after.layout.tensors) {
    const bool learns =
        tensor.name.starts_with("head.") || tensor.name.find("adapter") != std::string::npos;
    INFO(tensor.name);
    CHECK((tensor.kind == rounds::TensorKind::fixed) != learns);
    CHECK((after.of(tensor).floats != before.of(tensor).floats) == learns);
  }
  const std::vector<float> expected = network.logits(set);
  Network merged(rounds::parse_weights(network.weights()), "file");
  CHECK(merged.adapters().empty());
  CHECK(relative_distance(merged.logits(set), expected) < 1e-4);
  network.pack(Precision::full);
  CHECK(relative_distance(network.logits(set), expected) < 1e-4);
}

TEST_CASE("adapters that fit nothing are refused") {
  using Catch::Matchers::Contains;
  const FragmentSet set = test::striped_set(6);
  const TrainSettings settings = one_plain_step(kRankOfTest);
  CHECK_THROWS_WITH(Network(test::striped_card(set), 1).add_adapters(settings, 1),
                    Contains("for transformers"));
  rounds::ModelWeights weights = adapted_weights(set, false);
  Network plain(rounds::trained_network(weights), "weights");
  CHECK_THROWS_WITH(Training(plain, settings), Contains("have adapters"));
  for (const std::int64_t freeze : {kBackbone, std::int64_t{4}})
    CHECK_THROWS_WITH(plain.add_adapters({.freeze = freeze, .adapters = 2}, 1),
                      Contains("no block"));
  for (rounds::TensorInfo& tensor : weights.layout.tensors) {
    if (tensor.name == "blocks.1.mlp.fc1.adapter_up") std::swap(tensor.shape[0], tensor.shape[1]);
  }
  CHECK_THROWS_WITH(rounds::trained_network(weights), Contains("no adapter of its layer"));
}

}  // namespace frag::trainer
