// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/summed_change.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/secure_aggregation/refusal.h"

namespace frag::trainer {
namespace {

rounds::ModelWeights three_tensors(float parameter, float buffer, std::int64_t counter) {
  using rounds::TensorKind;
  rounds::ModelWeights weights;
  weights.layout.tensors = {
      {.name = "w", .shape = {2}},
      {.name = "variance", .kind = TensorKind::buffer, .shape = {1}},
      {.name = "steps", .dtype = rounds::DType::i64, .kind = TensorKind::counter, .shape = {}}};
  weights.numbers = {{{parameter, -parameter}, {}}, {{buffer}, {}}, {{}, {counter}}};
  return weights;
}

}  // namespace

TEST_CASE("a total of changes gives their weighted mean") {
  const rounds::ModelWeights start = three_tensors(9, 1000, 50);
  std::vector<std::int64_t> total = integers_of_change(start, three_tensors(1e-5F, 2000, 54), 3000);
  std::ranges::transform(total, integers_of_change(start, three_tensors(5e-5F, 600, 58), 1000),
                         total.begin(), std::plus());
  const rounds::ModelWeights mean = mean_change(start, total);
  CHECK(mean.numbers[0].floats[0] == Approx(2e-5).epsilon(1e-5));
  CHECK(mean.numbers[0].floats[1] == -mean.numbers[0].floats[0]);
  CHECK(mean.numbers[1].floats[0] == 1650);
  CHECK(mean.numbers[2].integers[0] == 55);
}

TEST_CASE("a change that has diverged is declined, not clipped") {
  for (const float wild : {1e10F, INFINITY, NAN})
    CHECK_THROWS_AS(integers_of_change(three_tensors(0, 0, 0), three_tensors(wild, 0, 0), 1),
                    sums::Refusal);
}

}  // namespace frag::trainer
