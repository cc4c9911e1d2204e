// SPDX-License-Identifier: Apache-2.0
#include <catch2/catch.hpp>

#include "frag/stop.h"
#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/evaluation/metrics/scores.h"
#include "trainer/nn/compute.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;
using frag::test::striped_card;
using frag::test::striped_set;

TEST_CASE("32 fragments are memorised within 60 epochs") {
  const FragmentSet set = striped_set(32);
  Network network(striped_card(set), 1);
  Training training(network, {{.batch = 8, .learning_rate = 0.02, .augment = "none"}});
  double accuracy = 0;
  int epochs = 0;
  while (accuracy < 1.0 && epochs < 60) {
    training.epoch(set, epochs++);
    accuracy = accuracy_of(set.labels(), network.predict(set));
  }
  INFO("after " << epochs << " epochs");
  CHECK(accuracy == 1.0);
}

TEST_CASE("equal seeds train to equal bits, other seeds do not") {
  const FragmentSet set = striped_set(24);
  const auto train = [&set](std::uint64_t seed) {
    Network network(striped_card(set), 1);
    Training training(network,
                      {{.epochs = 2, .batch = 5, .schedule = Schedule::cosine, .clip = 1}, seed});
    for (std::int64_t epoch = 0; epoch < 2; ++epoch) training.epoch(set, epoch);
    return network.weights();
  };
  const std::string first = train(1);
  CHECK(train(1) == first);
  CHECK(train(2) != first);
}

TEST_CASE("a stop signal ends an epoch after the running step") {
  const FragmentSet set = striped_set(24);
  Network network(striped_card(set), 1);
  Training training(network, {{.batch = 8}});
  std::int64_t steps = 0;
  const auto stop_after_two = [&steps](std::int64_t) {
    if (++steps == 2) request_stop();
  };
  CHECK_THROWS_WITH(training.epoch(set, 0, stop_after_two), "stopped by a signal");
  withdraw_stop();
  CHECK(steps == 2);
}

TEST_CASE("mixed precision memorises fragments, too") {
  const FragmentSet set = striped_set(24);
  Network network(striped_card(set), 1);
  Training training(
      network,
      {{.batch = 8, .learning_rate = 0.02, .augment = "none", .precision = Precision::mixed}});
  double accuracy = 0;
  for (std::int64_t epoch = 0; epoch < 60 && accuracy < 1; ++epoch)
    accuracy = training.epoch(set, epoch).accuracy;
  CHECK(accuracy == 1.0);
}

TEST_CASE("mixed precision ends with its step") {
  const FragmentSet set = striped_set(8);
  const auto logits_after = [&set](Precision precision) {
    Network trained(striped_card(set), 1), other(striped_card(set), 2);
    Training(trained, {{.batch = 8, .precision = precision}}).epoch(set, 0);
    return other.logits(set);
  };
  CHECK(logits_after(Precision::mixed) == logits_after(Precision::full));
}

TEST_CASE("an unknown device is refused by name") {
  for (const char* name : {"gpu", "cuda:99", "cpu:1", "meta"}) {
    const Error error = test::error_of([name] { set_compute_device(name); });
    CHECK(error.code() == Errc::usage);
    CHECK(std::string(error.what()).find(name) != std::string::npos);
  }
  CHECK(compute_device() == "cpu");
}

TEST_CASE("after_batch receives every fragment count and can end the epoch") {
  const FragmentSet set = striped_set(10);
  Network network(striped_card(set), 1);
  Training training(network, {{.batch = 4}});
  std::vector<std::int64_t> heard;
  training.epoch(set, 0, [&heard](std::int64_t fragments) { heard.push_back(fragments); });
  CHECK(heard == std::vector<std::int64_t>{4, 4, 2});
  CHECK_THROWS_AS(
      training.epoch(set, 1, [](std::int64_t) { throw Error(Errc::interrupted, "enough"); }),
      Error);
}

TEST_CASE("a loss that is not finite stops the training and says where") {
  FragmentSet set({.edge = 32, .channels = 1});
  for (std::uint32_t i = 0; i < 12; ++i) set.add(test::striped_image(i % 3, i), i % 3, i, 100 + i);
  Network network(striped_card(set), 1);
  Training training(network, {{.batch = 4, .learning_rate = 1e30}});
  const Error error = test::error_of([&] {
    for (std::int64_t epoch = 0; epoch < 3; ++epoch) training.epoch(set, epoch);
  });
  CHECK(error.code() == Errc::bad_input);
  CHECK(std::string(error.what()).find("not finite in epoch 1, batch ") != std::string::npos);
  CHECK(std::string(error.what()).find(" (fragments 1") != std::string::npos);
}

TEST_CASE("the average of the weights follows them, and is shown while it is asked for") {
  const FragmentSet set = test::striped_set(4);
  Network network(test::striped_card(set), 1);
  const auto bias = [&network] {
    const rounds::ModelWeights weights = network.numbers();
    return weights.of(*weights.layout.find("head.bias")).floats[0];
  };
  const float start = bias();
  Training training(network, {{.batch = 4, .momentum = 0, .ema = 0.9}});
  training.epoch(set, 0);  // one step, after which the decay is still 2 / 11
  const float trained = bias();
  REQUIRE(trained != start);
  {
    const Training::Averaged averaged(training);
    CHECK(bias() == Approx(start + 9.0 / 11 * (trained - start)));
  }
  CHECK(bias() == trained);
}
