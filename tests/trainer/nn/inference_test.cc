// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <limits>
#include <numeric>
#include <utility>

#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/nn/between_batches.h"
#include "trainer/nn/compute.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Norms, biases and scales differ from their first values, so that folding them has an effect.
Network unusual_network(const FragmentSet& set, const std::string& model, std::int64_t hidden = 40,
                        bool swiglu = false) {
  ModelCard card = test::striped_card(set, model);
  card.transformer = {.patch = 8,
                      .width = 48,
                      .depth = 2,
                      .heads = 3,
                      .hidden = hidden,
                      .swiglu = swiglu,
                      .layer_scale = true,
                      .registers = 2};
  Network network(card, 1);
  rounds::ModelWeights weights = network.numbers();
  SplitMix64 random(1);
  for (const rounds::TensorInfo& tensor : weights.layout.tensors) {
    if (tensor.shape.size() != 1 && !tensor.name.ends_with("layer_scale")) continue;
    for (float& number : weights.of(tensor).floats)
      number += static_cast<float>(random.below(100)) / 500;
  }
  network.load(weights, "w");
  return network;
}

// The largest difference, as a share of the largest expected number.
float relative_distance(const std::vector<float>& found, const std::vector<float>& expected) {
  float distance = 0, largest = 0;
  for (std::size_t i = 0; i < expected.size(); ++i) {
    distance = std::max(distance, std::abs(found.at(i) - expected[i]));
    largest = std::max(largest, std::abs(expected[i]));
  }
  return distance / largest;
}

bool packs_in_bfloat16(Network& network) {
  if (network.pack(Precision::mixed) == Precision::mixed) return true;
  static bool said = false;
  if (!std::exchange(said, true)) WARN("SKIPPED: bfloat16 needs a processor with AVX-512");
  return false;
}

}  // namespace

TEST_CASE("a worker's check can end an inference between two batches") {
  const FragmentSet set = test::striped_set(130, 1, 16);
  Network network(test::striped_card(set, "mlp"), 1);
  int calls = 0;
  {
    const BetweenBatches between([&] {
      if (++calls == 2) throw Error(Errc::refused, "enough");
    });
    CHECK_THROWS_WITH(network.logits(set), Catch::Contains("enough"));
  }
  network.logits(set);
  CHECK(calls == 2);
}

TEST_CASE("packed networks of every family compute the same logits") {
  const std::string model =
      GENERATE("small", "mlp", "tcnn2", "vgg11_small", "resnet18", "resnet50", "inception_v3",
               "mobilenet_v3_small", "efficientnet_lite0", "convnext_tiny", "vit", "fast");
  INFO(model);
  const FragmentSet set =
      test::striped_set(3, 1, std::max<std::int64_t>(model_info(model).smallest_input, 40));
  Network network = unusual_network(set, model);
  const std::vector<float> expected = network.logits(set);
  const ActivationMaps evidence = network.activation(set, set.labels());
  CHECK(network.pack(Precision::full) == Precision::full);
  CHECK(relative_distance(network.logits(set), expected) < 2e-5);
  if (evidence.edge > 1 && std::ranges::max(evidence.values) > 0)
    CHECK(relative_distance(network.activation(set, set.labels()).values, evidence.values) < 1e-2);
  if (!packs_in_bfloat16(network)) return;
  CHECK(relative_distance(network.logits(set), expected) < 0.05);
  CHECK(network.activation(set, set.labels()).edge == evidence.edge);
}

TEST_CASE("the features of several depths are those of each, packed or not") {
  const std::string model = GENERATE("small", "tcnn3", "vgg11_small", "resnet18", "fast",
                                     "mobilenet_v3_small", "efficientnet_lite0", "vit");
  INFO(model);
  const FragmentSet set = test::striped_set(1, 1, 40);
  Network network = unusual_network(set, model);
  const std::vector<float> own = network.features(set);
  std::vector<float> joined;
  std::vector<std::int64_t> widths;
  for (std::int64_t operations = 0; const std::int64_t depth : network.usual_depths()) {
    network.set_depths({depth});
    std::ranges::copy(network.features(set), std::back_inserter(joined));
    widths.push_back(network.feature_count());
    const std::int64_t before = std::exchange(operations, network.operations(40));
    CHECK(operations > before);
  }
  network.pack(Precision::full);
  network.set_depths(network.usual_depths());
  CHECK(network.depth_widths() == widths);
  CHECK(relative_distance(network.view_features(set), joined) < 2e-5);
  CHECK(Network(network.numbers(), "w").features(set) == joined);
  network.set_depths({});
  CHECK(relative_distance(network.view_features(set), own) < 2e-5);
  if (!packs_in_bfloat16(network)) return;
  network.set_depths(network.usual_depths());
  CHECK(relative_distance(network.view_features(set), joined) < 0.05);
}

TEST_CASE("the usual depths are evenly spaced, and others are refused with those that exist") {
  using Depths = std::vector<std::int64_t>;
  const auto network_of = [](const std::string& model) {
    return Network::unfilled(test::striped_card(test::striped_set(1), model));
  };
  CHECK(network_of("vit").usual_depths() == Depths{3, 6, 9, 12});
  CHECK(network_of("mlp").usual_depths().empty());
  CHECK_THROWS_WITH(network_of("mlp").set_depths({1}), Catch::Contains("no depths"));
  Network network = network_of("resnet18");
  network.set_depths(network.usual_depths());
  CHECK_THROWS_WITH(network.set_depths({2, 5}), Catch::Contains("stages 1 to 4"));
  CHECK_THROWS_WITH(network.set_depths({2, 2}), Catch::Contains("once"));
  CHECK(network.depth_widths() == Depths{128, 256, 512, 1024});
}

TEST_CASE("a program that ignores the depths cannot load the weights, even if all shapes fit") {
  const ModelCard plain = test::striped_card(test::striped_set(1));
  Network network(plain, 1);
  const std::int64_t own = network.feature_count();
  network.set_depths({1});
  REQUIRE(network.feature_count() == own);
  CHECK_THROWS_WITH(Network(plain, network.numbers(), "w"), Catch::Contains("\"depths\""));
}

TEST_CASE("a network with depths learns, even from one place, and its evidence adds up") {
  const FragmentSet set = test::striped_set(6, 1, GENERATE(8, 16));
  Network network = unusual_network(set, GENERATE("small", "vit"));
  network.set_depths(GENERATE(std::vector<std::int64_t>{1}, std::vector<std::int64_t>{1, 2}));
  Training training(network, {{.epochs = 3, .batch = 6, .learning_rate = 0.001}});
  const double first = training.epoch(set, 0).loss;
  training.epoch(set, 1);
  CHECK(training.epoch(set, 2).loss < first);

  // Only class 0 has weights, and its bias keeps every place above 0.
  std::vector<float> weight(3 * static_cast<std::size_t>(network.feature_count()));
  for (std::size_t i = 0; i < weight.size() / 3; ++i) weight[i] = static_cast<float>(i % 7) / 100;
  network.set_head(weight, std::vector<float>{10, 0, 0});
  const ActivationMaps maps = network.activation(set, set.labels());
  const std::int64_t places = maps.edge * maps.edge;
  const double sum = std::accumulate(maps.values.begin(), maps.values.begin() + places, 0.0);
  CHECK(sum / static_cast<double>(places) == Approx(network.logits(set)[0] * 2 / 3).epsilon(1e-4));
}

TEST_CASE("bfloat16 is right for any number of tokens") {
  const FragmentSet set = test::striped_set(3, 1, GENERATE(8, 16, 24));
  ModelCard card = test::striped_card(set, "vit");
  card.transformer = {.patch = 8, .depth = 1};
  Network network(card, 1);
  const std::vector<float> expected = network.features(set);
  if (!packs_in_bfloat16(network)) return;
  CHECK(relative_distance(network.features(set), expected) < 0.03);
}

TEST_CASE("8 bits are near 32, follow the card, and do not depend on the other fragments") {
  const FragmentSet set = test::striped_set(5, 1, GENERATE(8, 40));
  Network network = unusual_network(set, "vit", 128, GENERATE(false, true));
  const std::vector<float> expected = network.features(set);
  CHECK(network.pack() == Precision::full);
  CHECK(relative_distance(network.features(set), expected) < 2e-5);
  CHECK_FALSE(int8_is_faster(network.card()));
  network.set_precision(Precision::int8);
  CHECK(network.pack(Precision::automatic) != Precision::int8);
  if (!lacking_for_int8(network.card()).empty()) {
    WARN("SKIPPED: int8 needs " << lacking_for_int8(network.card()));
    return;
  }
  CHECK(network.pack() == Precision::int8);
  const std::vector<float> all = network.features(set);
  CHECK(relative_distance(all, expected) > 2e-5);
  CHECK(relative_distance(all, expected) < 0.01);
  const std::uint32_t last = 4;
  const std::vector<float> alone = network.features(set.subset({&last, 1}));
  CHECK(std::equal(alone.begin(), alone.end(), all.begin() + last * network.feature_count()));
}

TEST_CASE("networks that cannot compute in 8 bits use 32") {
  const FragmentSet set = test::striped_set(3);
  Network network = unusual_network(set, GENERATE("small", "vit"));
  const std::vector<float> expected = network.logits(set);
  CHECK_FALSE(int8_is_faster(network.card()));
  CHECK(network.pack(Precision::int8) == Precision::full);
  CHECK(relative_distance(network.logits(set), expected) < 2e-5);
}

TEST_CASE("a network for one class is refused before it is trained") {
  ModelCard card = test::striped_card(test::striped_set(3));
  card.classes = {"only"};
  CHECK_THAT(test::error_of([&] { Network(card, 1); }).what(), Catch::Contains("two classes"));
}

TEST_CASE("the features of a packed network do not depend on the other fragments") {
  const FragmentSet set = test::striped_set(70);
  Network network = unusual_network(set, GENERATE("resnet18", "vit"));
  network.pack();
  const std::vector<float> all = network.features(set);
  const auto width = static_cast<std::ptrdiff_t>(network.feature_count());
  for (const std::uint32_t i : {0U, 37U, 69U}) {
    const std::vector<float> alone = network.features(set.subset({&i, 1}));
    CHECK(std::equal(alone.begin(), alone.end(), all.begin() + i * width));
  }
}

TEST_CASE("a packed network follows weights that are loaded or trained") {
  const FragmentSet set = test::striped_set(8);
  Network network(test::striped_card(set), 1), other(test::striped_card(set), 2);
  network.pack();
  network.load(other.numbers(), "w");
  CHECK(network.logits(set) == other.logits(set));
  network.pack();
  for (Network* one : {&network, &other}) Training(*one, {{.batch = 8}}).epoch(set, 0);
  CHECK(network.logits(set) == other.logits(set));
}

TEST_CASE("weights that are not finite are refused, although activations may hide them") {
  Network network(test::striped_card(test::striped_set(3)), 1);
  rounds::ModelWeights weights = network.numbers();
  weights.numbers.front().floats.front() = std::numeric_limits<float>::quiet_NaN();
  network.load(weights, "w");
  CHECK_THROWS_AS(network.pack(), NoNumbers);
}

TEST_CASE("every family trains in mixed precision") {
  const std::string model =
      GENERATE("mlp", "tcnn2", "vgg11_small", "resnet18", "inception_v3", "mobilenet_v3_small",
               "efficientnet_lite0", "convnext_tiny", "vit", "fast");
  INFO(model);
  const FragmentSet set =
      test::striped_set(2, 1, std::max<std::int64_t>(model_info(model).smallest_input, 40));
  Network network = unusual_network(set, model);
  if (!packs_in_bfloat16(network)) return;
  const auto loss_in = [&](Precision precision) {
    Network copy(network.numbers(), "w");
    return Training(copy, {{.batch = 2, .keep_statistics = true, .precision = precision}})
        .epoch(set, 0)
        .loss;
  };
  CHECK(loss_in(Precision::mixed) == Approx(loss_in(Precision::full)).epsilon(0.05));
  Training with_batch_norms(network, {{.batch = 2, .precision = Precision::mixed}});
  CHECK(std::isfinite(with_batch_norms.epoch(set, 0).loss));
}
