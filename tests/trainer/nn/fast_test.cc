// SPDX-License-Identifier: Apache-2.0
//
// The model "fast". tests/probe/networks_test.py compares its layers with PyTorch's.
#include <array>
#include <catch2/catch.hpp>
#include <cmath>
#include <numeric>

#include "tests/trainer/learning_sets.h"
#include "trainer/evaluation/metrics/scores.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;

namespace {

std::vector<float> tensor_named(const Network& network, const char* name) {
  const rounds::ModelWeights weights = network.numbers();
  return weights.of(*weights.layout.find(name)).floats;
}

Network fitted_fast(const FragmentSet& set) {
  Network network(test::striped_card(set, "fast"), 1);
  network.fit_to(set);
  return network;
}

// The eight maps of a grey network's first layer, at every patch of the set.
std::vector<std::array<double, 8>> whitened(const Network& network, const FragmentSet& set) {
  const std::vector<float> weight = tensor_named(network, "whiten.weight");
  const std::vector<float> bias = tensor_named(network, "whiten.bias");
  const std::int64_t edge = set.shape().edge;
  std::vector<std::array<double, 8>> all;
  for (std::size_t i = 0; i < set.size(); ++i) {
    for (std::int64_t at = 0; at < edge * (edge - 1); ++at) {
      if (at % edge == edge - 1) continue;
      std::array<double, 8>& maps = all.emplace_back();
      for (int tap = 0; tap < 32; ++tap) {
        const std::int64_t place = at + tap % 4 / 2 * edge + tap % 2;
        const double level = set.pixels(i)[place];
        const double value = (level - network.card().mean[0]) / network.card().deviation[0];
        maps[tap / 4] += weight[tap] * value + bias[tap / 4] / 4;
      }
    }
  }
  return all;
}

}  // namespace

TEST_CASE("whitened patches are uncorrelated and have variance 1, with both signs") {
  const FragmentSet set = test::striped_set(37);  // more than a batch
  const auto patches = whitened(fitted_fast(set), set);
  for (int one = 0; one < 8; ++one) {
    for (int other = 0; other < 8; ++other) {
      double sum = 0;
      for (const auto& maps : patches) sum += maps[one] * maps[other];
      const double wanted = one == other ? 1 : one % 4 == other % 4 ? -1 : 0;
      CHECK(sum / static_cast<double>(patches.size()) == Approx(wanted).margin(0.01));
    }
  }
}

TEST_CASE("fragments of one level give a finite whitening") {
  FragmentSet set({.edge = 16, .channels = 1});
  set.add(Image(16, 16, 1), 0, 0);
  for (const float logit : fitted_fast(set).logits(set)) CHECK(std::isfinite(logit));
}

TEST_CASE("muon teaches fast new stripes in 18 steps, and leaves its whitening alone") {
  const FragmentSet set = test::striped_set(48, 1, GENERATE(17, 24));
  Network network = fitted_fast(set);
  const std::vector<float> whitening = tensor_named(network, "whiten.weight");
  Training training(network, {{.epochs = 6,
                               .batch = 16,
                               .optimizer = OptimiserKind::muon,
                               .learning_rate = 0.24,
                               .momentum = 0.6,
                               .weight_decay = 0.05,
                               .schedule = Schedule::linear,
                               .augment = "alternate,shift"}});
  for (std::int64_t epoch = 0; epoch < 6; ++epoch) training.epoch(set, epoch);
  const FragmentSet others = test::striped_set(30, 2, set.shape().edge);
  CHECK(accuracy_of(others.labels(), network.predict(others)) > 0.9);
  CHECK(tensor_named(network, "whiten.weight") == whitening);
  double squares = 0;
  for (const float number : tensor_named(network, "block2.conv1.weight"))
    squares += number * number;
  CHECK(squares == Approx(256).epsilon(0.02));
}

TEST_CASE("muon does not scale filters whose statistics are kept") {
  const FragmentSet set = test::striped_set(4, 1, 16);
  Network network = fitted_fast(set);
  const std::vector<float> before = network.logits(set);
  const TrainSpec still{
      .optimizer = OptimiserKind::muon, .learning_rate = 0, .keep_statistics = true};
  Training(network, {still}).epoch(set, 0);
  CHECK(network.logits(set) == before);
}

TEST_CASE("a last batch of one fragment counts as little as it is") {
  const auto after = [](std::size_t count, const char* name) {
    Network network = fitted_fast(test::striped_set(32, 1, 24));
    const TrainSpec local{.batch = 32,
                          .optimizer = OptimiserKind::muon,
                          .learning_rate = 1e-4,
                          .batches = BatchOrder::even};
    Training(network, {local}).epoch(test::striped_set(count, 1, 24), 0);
    return tensor_named(network, name);
  };
  const auto length = [](const std::vector<float>& numbers) {
    return std::sqrt(std::inner_product(numbers.begin(), numbers.end(), numbers.begin(), 0.0));
  };
  const char* const mean = "block1.norm1.running_mean";
  CHECK(length(after(33, mean)) == Approx(length(after(32, mean))).epsilon(0.05));
  // Momentum alone carries the head on, by 0.85^2 / 1.85 of the first step.
  CHECK(length(after(33, "head.bias")) < 3 * length(after(32, "head.bias")));
}

TEST_CASE("six views are the mean over two shifts and none, each with its mirror image") {
  const FragmentSet set = test::striped_set(2, 1, 16);
  Network network = fitted_fast(set);
  std::vector<float> sums(6);
  for (const std::int64_t step : {-1, 0, 1}) {
    FragmentSet moved(set.shape());
    for (std::size_t i = 0; i < set.size(); ++i) moved.add(shifted(set.image(i), step, step), 0, 0);
    const std::vector<float> rows = network.probabilities(moved, 2);
    for (std::size_t i = 0; i < rows.size(); ++i) sums[i] += rows[i];
  }
  const std::vector<float> mean = network.probabilities(set, 6);
  CHECK(mean != network.probabilities(set, 2));
  for (std::size_t i = 0; i < sums.size(); ++i) CHECK(3 * mean[i] == Approx(sums[i]));
}
