// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/tensor_changes.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/weights.h"

namespace frag::rounds {
namespace {

constexpr std::size_t kSeveralBlocks = 160'000;

std::string four_tensors(float parameter, float mean, float variance, std::int64_t steps) {
  return testing::Weights()
      .counters("steps", {steps})
      .floats("w", std::vector<float>(kSeveralBlocks, parameter))
      .floats("running_mean", std::vector<float>(kSeveralBlocks, mean), TensorKind::buffer)
      .floats("norm.running_var", {1, variance}, TensorKind::buffer)
      .file();
}

TensorChanges changes_by(float parameter, float mean, float variance, std::int64_t steps) {
  const testing::TempDir dir;
  write_file_atomic(dir / "weights", four_tensors(2, 3, 1, 10));
  write_file_atomic(dir / "result", four_tensors(parameter, mean, variance, steps));
  return ChangeMeter(dir / "weights").measure(dir / "result", 100);
}

}  // namespace

TEST_CASE("a parameter is sent as its change, and a buffer or counter as its new value") {
  const TensorChanges changes = changes_by(0.5, 3.25, 4, 17);
  CHECK(changes.fault.empty());
  CHECK(changes.sizes == std::vector<float>{7, 200, 100, 3});
}

TEST_CASE("a change far beyond the weights is a fault that names the tensor") {
  using Catch::Matchers::Contains;
  CHECK(changes_by(200, 1e6, 1, 11).fault.empty());
  CHECK_THAT(changes_by(201, 3, 1, 11).fault, Contains("\"w\" changes by 8.04e+04"));
  CHECK_THAT(changes_by(0, 1e30F, 1, 11).fault, Contains("running_mean"));
  CHECK_THAT(changes_by(0, 3, 1, std::int64_t{1} << 60).fault, Contains("steps"));
  CHECK_THAT(changes_by(0, -3, -1e-6F, 11).fault, Contains("running_var") && Contains("negative"));
}

}  // namespace frag::rounds
