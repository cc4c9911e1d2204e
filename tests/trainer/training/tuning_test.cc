// SPDX-License-Identifier: Apache-2.0
//
// Transfer learning: which layers of a network change during training.
#include <catch2/catch.hpp>

#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/training/training.h"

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
    const FragmentSet set = test::striped_set(4);
    Network network(test::striped_card(set), 1);
    const auto before = network.numbers();
    Training(network, {{.batch = 4, .momentum = 0, .layer_decay = decay}}).epoch(set, 0);
    const auto after = network.numbers();
    const auto& info = *before.layout.find(name);
    return after.of(info).floats[0] - before.of(info).floats[0];
  };
  CHECK(distance(0.5, "head.bias") == Approx(distance(1, "head.bias")));
  CHECK(distance(0.5, "conv3.bias") == Approx(distance(1, "conv3.bias") / 2).epsilon(0.01));
  CHECK(distance(0.5, "conv1.bias") == Approx(distance(1, "conv1.bias") / 8).epsilon(0.01));
}

TEST_CASE("more stages than the network has cannot be frozen") {
  CHECK_THROWS_WITH(changed_by({{.freeze = 4}}),
                    Contains("small has 4 stages (conv1, conv2, conv3, head), so at most 3"));
}
