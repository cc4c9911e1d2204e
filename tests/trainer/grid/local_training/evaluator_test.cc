// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/network_learner.h"

#include <catch2/catch.hpp>

#include "libfrag/weights/model_weights.h"
#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/metrics/scores.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("a version's accuracy and loss are those of the network's predictions") {
  const FragmentSet set = test::striped_set(30);
  Network network(test::striped_card(set), 5);
  const rounds::ModelWeights weights = network.numbers();
  rounds::EvaluationLease lease;
  lease.round = 3;
  lease.weights = 7;
  lease.model = "small";
  const rounds::Measurement measured = measure_version(lease, weights, set);
  CHECK(measured.round == 3);
  CHECK(measured.weights == 7);
  CHECK(measured.fragments == 30);
  CHECK(measured.accuracy == accuracy_of(set.labels(), network.predict(set)));
  const auto probabilities = network.probabilities(set);
  CHECK(measured.loss == cross_entropy(Probabilities(probabilities, 3), set.labels()));
  lease.model = "tcnn3";
  CHECK(test::error_of([&] { measure_version(lease, weights, set); }).code() == Errc::bad_input);
}

TEST_CASE("a version whose outputs are not finite has accuracy 0") {
  const FragmentSet set = test::striped_set(6);
  const rounds::ModelWeights drawn = Network(test::striped_card(set), 5).numbers();
  const auto parameters = rounds::parameters_of(drawn.layout);
  const std::vector<float> huge(rounds::floats_of(drawn, parameters).size(), 3e38f);
  rounds::EvaluationLease lease;
  lease.model = "small";
  const rounds::Measurement measured =
      measure_version(lease, rounds::with_floats(drawn, parameters, huge), set);
  CHECK(measured.accuracy == 0);
  CHECK(measured.fragments == 6);
  CHECK(rounds::measurement_from_json(rounds::to_json(measured)) == measured);
}
