// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/result_check.h"

#include <catch2/catch.hpp>
#include <cmath>
#include <limits>

#include "libfrag/base/error.h"
#include "libfrag/base/random.h"
#include "tests/libfrag/rounds/weights.h"

namespace frag::rounds {
namespace {

using Catch::Matchers::Contains;
using testing::TempDir;
using testing::Weights;

ResultCheck check_file(const Weights& result, const Weights& base) {
  const TempDir dir;
  write_file_atomic(dir / "result", result.file());
  return check_result(dir / "result", parse_weights(base.file()).layout);
}

constexpr float kNan = std::numeric_limits<float>::quiet_NaN();

}  // namespace

TEST_CASE("the norm is taken over the changes of all parameters together") {
  const auto base =
      Weights().floats("a", {0, 0}).floats("b", {0}).floats("m", {0}, TensorKind::buffer);
  // 2^2 + 3^2 + 6^2 = 7^2; the statistics' 100 does not count.
  const auto result =
      Weights().floats("b", {6}).floats("a", {2, -3}).floats("m", {100}, TensorKind::buffer);
  const ResultCheck check = check_file(result, base);
  CHECK(check.fault.empty());
  CHECK(check.norm == 7.0);
}

TEST_CASE("the norm does not depend on the format of the result") {
  const auto base = Weights().floats("a", {0, 0, 0, 0}).shaped({2, 2}).floats("b", {0});
  CHECK(
      check_file(Weights().halves("a", {0, 3, 0, 0}).shaped({2, 2}).halves("b", {4}), base).norm ==
      5.0);
  const auto sparse =
      Weights().floats("b", {4}).indices("sparse.indices", {1}).floats("sparse.values", {3});
  CHECK(check_file(sparse, base).norm == 5.0);
  const auto ternary =
      Weights().floats("b", {3}).steps("sparse.steps", {0, 1, 2}).floats("sparse.scales", {-2});
  CHECK(check_file(ternary, base).norm == std::sqrt(9.0 + 3 * 4));
}

TEST_CASE("the norm is computed from eight sums in double") {
  SplitMix64 random(2);
  std::vector<float> values(200'003);
  for (float& value : values) value = static_cast<float>(random.uniform() - 0.5);
  double sums[8] = {};
  for (std::size_t i = 0; i < values.size(); ++i) {
    sums[i % 8] += static_cast<double>(values[i]) * static_cast<double>(values[i]);
  }
  double total = 0;
  for (const double sum : sums) total += sum;
  CHECK(check_file(Weights().floats("w", values), Weights().floats("w", values)).norm ==
        std::sqrt(total));
}

TEST_CASE("the reason is given for an invalid result") {
  const auto base =
      Weights().floats("a", {0, 0, 0, 0}).shaped({2, 2}).floats("m", {0}, TensorKind::buffer);
  const auto rest = [] { return Weights().floats("m", {0}, TensorKind::buffer); };
  const auto [result, reason] = GENERATE_COPY(table<Weights, std::string>({
      {rest(), "\"a\" is missing"},
      {rest().floats("a", {1, 2, kNan, 4}).shaped({2, 2}),
       "\"a\" holds a number that is not finite, at element 2"},
      {rest().halves("a", {1, 1e9, 3, 4}).shaped({2, 2}), "not finite, at element 1"},
      {Weights().floats("a", {1, 2, 3, 4}).shaped({2, 2}).floats("m", {kNan}, TensorKind::buffer),
       "\"m\" holds a number that is not finite"},
      {rest().indices("sparse.indices", {0, 4}).floats("sparse.values", {1, 1}), "holds 4 after 0"},
      {rest().indices("sparse.indices", {-1}).floats("sparse.values", {1}), "holds -1 after -1"},
      {rest().indices("sparse.indices", {2, 2}).floats("sparse.values", {1, 1}), "holds 2 after 2"},
      {rest().indices("sparse.indices", {3, 1}).floats("sparse.values", {1, 1}), "holds 1 after 3"},
      {rest().steps("sparse.steps", {6, 0}).floats("sparse.scales", {1}), "leads to element 4"},
      {rest().steps("sparse.steps", {0}).floats("sparse.scales", {kNan}), "not finite"},
      {rest().indices("sparse.indices", {3}).floats("sparse.values", {kNan}),
       "\"sparse.values\" holds a number"},
      {rest().floats("a", {1, 2, 3, 4}).shaped({2, 2}).report({{"fragments", -1}}), "fragments"},
  }));
  CHECK_THAT(check_file(result, base).fault, Contains(reason));
}

TEST_CASE("a malformed file is a fault, but a missing one is an error") {
  const TempDir dir;
  const TensorLayout base = parse_weights(Weights().floats("a", {0}).file()).layout;
  write_file_atomic(dir / "result", "some other text");
  CHECK_THAT(check_result(dir / "result", base).fault, Contains("safetensors"));
  CHECK_THROWS_AS(check_result(dir / "absent", base), Error);
}

TEST_CASE("a result must be for the right task and within its limits") {
  const TempDir dir;
  const TensorLayout base = parse_weights(Weights().floats("a", {0, 0}).file()).layout;
  const auto report = Json{{"task", "1-2-3-4"}, {"fragments", 600}};
  write_file_atomic(dir / "result", Weights().floats("a", {3, 4}).report(report).file());
  const auto fault = [&](const Admission& admission) {
    return check_result(dir / "result", base, admission).fault;
  };
  CHECK(fault({"1-2-3-4", 0, 5.0, 600}).empty());
  CHECK(fault({"1-2-3-4", 0, 0, 0}).empty());
  CHECK_THAT(fault({"1-2-3-5", 0, 0, 0}), Contains("of task 1-2-3-4"));
  CHECK_THAT(fault({"1-2-3-4", 0, 0, 599}),
             Contains("of 600 fragments, but only 599 were asked for"));
  CHECK_THAT(fault({"1-2-3-4", 0, 4.9, 600}), Contains("norm 5.000"));
}

TEST_CASE("a result from other weights or another dataset than its lease's is refused") {
  const TempDir dir;
  const TensorLayout base = parse_weights(Weights().floats("a", {0}).file()).layout;
  const auto fault = [&](const std::string& start, const std::string& dataset) {
    const ResultReport report{.task = "t", .start = start, .dataset = dataset};
    write_file_atomic(dir / "result", Weights().floats("a", {1}).report(to_json(report)).file());
    return check_result(dir / "result", base, {.task = "t", .start = "w", .dataset = "d"}).fault;
  };
  CHECK(fault("w", "d").empty());
  CHECK(fault("w", kOwnDataset).empty());
  CHECK(fault("", "").empty());  // as workers of 0.2.0 report
  CHECK_THAT(fault("v", "d"), Contains("other weights"));
  CHECK_THAT(fault("w", "e"), Contains("another dataset"));
}

TEST_CASE("a header much longer than that of the weights is refused before it is parsed") {
  const auto base = Weights().floats("a", {0});
  const TensorLayout layout = parse_weights(base.file()).layout;
  const auto result_with = [&](std::size_t header) {
    std::string file(8, '\0');
    std::memcpy(file.data(), &header, 8);
    return file + std::string(header, ' ') + std::string(4, '\0');
  };
  const TempDir dir;
  write_file_atomic(dir / "result", result_with(header_limit(layout) - 8));
  CHECK_THAT(check_result(dir / "result", layout).fault, Contains("not JSON"));
  write_file_atomic(dir / "result", result_with(header_limit(layout) - 7));
  CHECK_THAT(check_result(dir / "result", layout).fault, Contains("are enough for a result"));
}

TEST_CASE("the check returns the worker's report") {
  ResultReport report;
  report.task = "1-2-3-4";
  report.fragments = 600;
  report.loss = 0.5;
  const auto base = Weights().floats("a", {0});
  CHECK(check_file(Weights().floats("a", {1}).report(to_json(report)), base).report == report);
  CHECK(check_file(Weights().floats("a", {1}), base).report == ResultReport{});
}

}  // namespace frag::rounds
