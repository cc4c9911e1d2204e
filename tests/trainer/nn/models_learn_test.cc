// SPDX-License-Identifier: Apache-2.0
//
// Slow trainings: large networks learn, in all their parts. They check numbers only, so they do not
// run under sanitizers.
#include <catch2/catch.hpp>

#include "tests/trainer/learning_sets.h"
#include "trainer/evaluation/metrics/scores.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;
using frag::test::striped_card;
using frag::test::striped_set;

namespace {

// Epochs until all 32 fragments are predicted correctly; 0 if `most` are not enough.
int epochs_to_learn(const std::string& model, std::int64_t edge, double learning_rate, int most) {
  const FragmentSet set = striped_set(32, 1, edge);
  Network network(striped_card(set, model), 1);
  Training training(network, {{.batch = 8, .learning_rate = learning_rate, .augment = "none"}});
  for (int epoch = 0; epoch < most; ++epoch) {
    training.epoch(set, epoch);
    if (accuracy_of(set.labels(), network.predict(set)) == 1.0) return epoch + 1;
  }
  return 0;
}

}  // namespace

TEST_CASE("small models and models for small images memorise 32 fragments") {
  const auto [model, edge, learning_rate] = GENERATE(table<const char*, std::int64_t, double>({
      {"mlp", 32, 0.02},
      {"vgg11_small", 32, 0.01},
      {"vgg16_small", 32, 0.01},
      {"resnet18_small", 16, 0.01},
  }));
  const int epochs = epochs_to_learn(model, edge, learning_rate, 30);
  INFO(model << ": " << epochs << " epochs");
  CHECK(epochs > 0);
}

TEST_CASE("an auxiliary head's loss reaches its weights only during training") {
  const FragmentSet set = striped_set(4, 1, 299);
  Network network(striped_card(set, "inception_v3_aux"), 1);
  const rounds::ModelWeights start = network.numbers();
  const auto before = network.predict(set);
  CHECK(network.predict(set) == before);
  Training(network, {{.batch = 2, .learning_rate = 0.01}}).epoch(set, 0);
  const rounds::ModelWeights now = network.numbers();
  const rounds::TensorInfo& head = *start.layout.find("AuxLogits.conv1.conv.weight");
  CHECK(now.of(head).floats != start.of(head).floats);
}
