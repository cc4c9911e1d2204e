// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/class_shares.h"

#include <catch2/catch.hpp>

#include "tests/trainer/learning_sets.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("changes of the last layer count as much as the node has seen of their class") {
  const ModelCard card = test::striped_card(test::striped_set(3));
  const rounds::ModelWeights before = Network(card, 1).numbers();
  rounds::ModelWeights change = before;
  weigh_classes(change, before, card, {3, 1, 0});  // of three classes
  const float factors[] = {2.25f, 0.75f, 0.0f};
  const auto rows = [](const rounds::ModelWeights& weights, const char* name) {
    return weights.of(*weights.layout.find(name)).floats;
  };
  const std::vector<float> old = rows(before, "head.weight"), now = rows(change, "head.weight");
  for (std::size_t i = 0; i < now.size(); ++i) CHECK(now[i] == Approx(factors[i / 128] * old[i]));
  CHECK(rows(change, "conv3.weight") == rows(before, "conv3.weight"));
}

TEST_CASE("the moving average of the last layer moves by the same factors") {
  const ModelCard card = test::striped_card(test::striped_set(3));
  const auto with_average = [&](const std::vector<float>& bias) {
    rounds::ModelWeights weights = Network(card, 1).numbers();
    weights.layout.tensors.push_back(
        {.name = "ema:head.bias", .kind = rounds::TensorKind::buffer, .shape = {3}});
    weights.numbers.push_back({.floats = bias, .integers = {}});
    return weights;
  };
  rounds::ModelWeights change = with_average({11, 21, 31});
  weigh_classes(change, with_average({10, 20, 30}), card, {3, 1, 0});
  CHECK(change.numbers.back().floats == std::vector<float>{12.25f, 20.75f, 30});
}
