// SPDX-License-Identifier: Apache-2.0
//
// Transfer learning: which layers of a network change during training.
#include <catch2/catch.hpp>

#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;
using Catch::Matchers::Contains;

namespace {

// The names of the tensors that change in an epoch.
std::set<std::string> changed_by(const TrainSettings& settings,
                                 const std::string& model = "small") {
  const FragmentSet set = test::striped_set(12);
  Network network(test::striped_card(set, model), 1);
  const auto before = network.numbers();
  Training training(network, settings);
  training.epoch(set, 0);
  const auto after = network.numbers();
  std::set<std::string> changed;
  for (std::size_t i = 0; i < before.numbers.size(); ++i) {
    if (before.numbers[i].floats != after.numbers[i].floats)
      changed.insert(before.layout.tensors[i].name);
  }
  return changed;
}

// How far one step moves the first number of a tensor.
float step_of(const TrainSettings& settings, const char* name) {
  const FragmentSet set = test::striped_set(4);
  Network network(test::striped_card(set), 1);
  const auto before = network.numbers();
  Training(network, settings).epoch(set, 0);
  const auto after = network.numbers();
  const auto& info = *before.layout.find(name);
  return after.of(info).floats[0] - before.of(info).floats[0];
}

const std::set<std::string> kHead{"head.weight", "head.bias"};

}  // namespace

TEST_CASE("a frozen backbone keeps its weights") {
  CHECK(changed_by({{.batch = 4, .freeze = kBackbone}}) == kHead);
}

TEST_CASE("a frozen batch norm keeps its statistics") {
  CHECK(changed_by({{.batch = 4, .freeze = kBackbone}}, "resnet18_small") ==
        std::set<std::string>{"fc.weight", "fc.bias"});
}

TEST_CASE("frozen stages are the first ones") {
  const auto changed = changed_by({{.batch = 4, .freeze = 2}});
  CHECK(changed == std::set<std::string>{"conv3.weight", "conv3.bias", "head.weight", "head.bias"});
}

TEST_CASE("batch norms can keep their statistics while all layers learn") {
  const auto changed = changed_by({{.batch = 4, .keep_statistics = true}}, "resnet18_small");
  CHECK(changed.contains("bn1.weight"));
  CHECK_FALSE(changed.contains("bn1.running_mean"));
}

TEST_CASE("with layer decay, each stage learns more slowly than the next one") {
  const auto distance = [](double decay, const char* name) {
    return step_of({{.batch = 4, .momentum = 0, .layer_decay = decay}}, name);
  };
  CHECK(distance(0.5, "head.bias") == Approx(distance(1, "head.bias")));
  CHECK(distance(0.5, "conv3.bias") == Approx(distance(1, "conv3.bias") / 2).epsilon(0.01));
  CHECK(distance(0.5, "conv1.bias") == Approx(distance(1, "conv1.bias") / 8).epsilon(0.01));
}

TEST_CASE("head_rate multiplies the step of the last layer alone") {
  const auto optimizer = GENERATE(OptimiserKind::sgd, OptimiserKind::adamw, OptimiserKind::muon);
  const auto distance = [&](double rate, const char* name) {
    return step_of({{.batch = 4, .optimizer = optimizer, .head_rate = rate}}, name);
  };
  REQUIRE(distance(1, "head.bias") != 0);
  CHECK(distance(15, "head.bias") == Approx(15 * distance(1, "head.bias")).epsilon(0.01));
  CHECK(distance(15, "conv3.bias") == Approx(distance(1, "conv3.bias")));
}

TEST_CASE("more stages than the network has cannot be frozen") {
  CHECK_THROWS_WITH(changed_by({{.freeze = 4}}),
                    Contains("small has 4 stages (conv1, conv2, conv3, head), so at most 3"));
}

// Stored runs and jobs count stages with `freeze` and `layer_decay`.
TEST_CASE("models have the stages of 0.2.0") {
  const auto [model, stages] = GENERATE(table<const char*, const char*>({
      {"mlp", "3 stages (fc1, fc2, head)"},
      {"tcnn2", "5 stages (conv1, conv2, fc1, fc2, fc3)"},
      {"alexnet", "(features.0, features.3, features.6, features.8, features.10, classifier)"},
      {"vgg16_small", "14 stages (features.0, features.3, features.7, features.10, features.14,"},
      {"resnet50", "6 stages (conv1, layer1, layer2, layer3, layer4, fc)"},
      {"inception_v3", "17 stages (Conv2d_1a_3x3, Conv2d_2a_3x3, Conv2d_2b_3x3, Conv2d_3b_1x1,"},
      {"inception_v3_aux", "Mixed_6e, AuxLogits, Mixed_7a, Mixed_7b, Mixed_7c, fc), so at most 17"},
      {"mobilenet_v3_small", "features.11, features.12, classifier), so at most 13"},
      {"efficientnet_lite0", "blocks.5, blocks.6, conv_head, classifier), so at most 9"},
      {"convnext_tiny", "5 stages (features.0, features.1, features.3, features.5, features.7)"},
  }));
  ModelCard card = test::striped_card(test::striped_set(3), model);
  card.input = std::max<std::int64_t>(8, model_info(model).smallest_input);
  Network network(card, 1);
  CHECK_THROWS_WITH(Training(network, {{.freeze = 99}}), Contains(stages));
}
