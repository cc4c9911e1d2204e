// SPDX-License-Identifier: Apache-2.0
//
// Changes in few bits, from a worker's result to the step that the workers get back.
#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/base/random.h"
#include "libfrag/rounds/aggregate.h"
#include "libfrag/rounds/result_check.h"
#include "libfrag/rounds/result_reader.h"
#include "libfrag/rounds/result_writer.h"
#include "libfrag/rounds/rules/catalog.h"
#include "libfrag/weights/few_bits.h"
#include "tests/libfrag/rounds/records.h"
#include "tests/libfrag/rounds/weights.h"

namespace frag::rounds {
namespace {

// "large" crosses the chunks of a server step, and "odd" ends within a block.
ModelWeights drawn_weights(std::uint64_t seed, float size = 1) {
  SplitMix64 random(seed);
  const auto floats = [&](std::size_t count) {
    std::vector<float> numbers(count);
    for (float& number : numbers) number = size * static_cast<float>(random.uniform() - 0.5);
    return numbers;
  };
  return read_weights(parse_weights(testing::Weights()
                                        .floats("odd", floats(1031))
                                        .floats("small", floats(1023))
                                        .floats("large", floats(270'001))
                                        .floats("statistic", floats(2000), TensorKind::buffer)
                                        .floats("encoder", floats(2000), TensorKind::fixed)
                                        .counters("batches", {static_cast<std::int64_t>(seed)})
                                        .file()));
}

const std::vector<float>& floats_named(const ModelWeights& weights, const std::string& name) {
  return weights.of(*weights.layout.find(name)).floats;
}

double farthest(const std::vector<float>& a, const std::vector<float>& b) {
  double most = 0;
  for (std::size_t i = 0; i < a.size(); ++i) most = std::max(most, std::abs(double{a[i]} - b[i]));
  return most;
}

// A job of two nodes, of which one sends bits and one whole changes.
class JobInBits {
 public:
  JobInBits(const std::string& rule, int bits, std::size_t threads = 1)
      : rule_(complete({rule, {}})), bits_(bits), threads_(threads) {
    write_file_atomic(file("weights", 0), write_weights(drawn_weights(1)));
  }

  // `sent_bits`: those of the first result.
  std::string close(std::int64_t round, std::int64_t last, int sent_bits) {
    const ModelWeights one = drawn_weights(10 + static_cast<std::uint64_t>(round), 0.01F);
    write_file_atomic(dir_ / "a", write_result_in_bits(one, one.layout, sent_bits, {}));
    write_file_atomic(dir_ / "b", write_result(drawn_weights(7, 0.01F), {}, Width::full));
    aggregate({.base = file("weights", round - 1),
               .results = {dir_ / "a", dir_ / "b"},
               .next = file("weights", round),
               .memory = round > 1 ? file("memory", round - 1) : "",
               .next_memory = file("memory", round),
               .step = file("step", round)},
              rule_, {.number = round, .last = last, .contributions = {{}, {}}, .bits = bits_},
              threads_);
    return read_file(file("weights", round));
  }

  std::filesystem::path file(const std::string& kind, std::int64_t round) const {
    return dir_ / (kind + std::to_string(round));
  }

 private:
  testing::TempDir dir_;
  RuleSpec rule_;
  int bits_;
  std::size_t threads_;
};

}  // namespace

TEST_CASE("a worker that applies the steps holds the aggregator's weights, on any threads") {
  const int bits = GENERATE(1, 2);
  const std::string rule = GENERATE("mean", "fedavgm", "fedadam", "median");
  JobInBits job(rule, bits), other(rule, bits, 3);
  ModelWeights held = drawn_weights(1);
  for (std::int64_t round = 1; round <= 2; ++round) {
    const std::string version = job.close(round, 3, bits);
    CHECK((other.close(round, 3, bits) == version));
    const std::string step = read_file(job.file("step", round));
    CHECK(step.size() == (17 + 4219) * (2 + 8U * bits) + 4 * (1023 + 2000) + 8);
    apply_step(held, step, bits);
    CHECK((write_weights(held) == version));
  }
  job.close(3, 3, bits);
  CHECK_FALSE(std::filesystem::exists(job.file("step", 3)));
}

TEST_CASE("what the aggregator's rounding leaves out is in the job's last version") {
  const int bits = GENERATE(1, 2);
  const std::string rule = GENERATE("mean", "fedavgm");
  JobInBits rounding(rule, bits), exact(rule, 0);
  const auto distance_after = [&](std::int64_t round) {
    const ModelWeights a = read_weights(parse_weights(rounding.close(round, 4, bits)));
    const ModelWeights b = read_weights(parse_weights(exact.close(round, 4, bits)));
    CHECK(floats_named(a, "small") == floats_named(b, "small"));
    return farthest(floats_named(a, "large"), floats_named(b, "large"));
  };
  for (std::int64_t round = 1; round < 4; ++round) CHECK(distance_after(round) > 1e-3);
  CHECK(distance_after(4) < 1e-6);  // a few roundings of floats below 1
}

TEST_CASE("a worker's results and its rest add up to its changes") {
  const testing::TempDir dir;
  const ModelWeights change = drawn_weights(2);
  const std::vector<float>& wanted = floats_named(change, "odd");
  const auto odd =
      static_cast<std::size_t>(change.layout.find("odd") - change.layout.tensors.data());
  std::vector<float> rest, sum(wanted.size()), sent(wanted.size());
  for (int task = 0; task < 3; ++task) {
    write_file_atomic(dir / "result", write_result_in_bits(change, change.layout, 1, {}, &rest));
    const ResultReader reader(dir / "result", change.layout);
    reader.read(odd, 0, std::span(sent).first(100));
    reader.read(odd, 100, std::span(sent).subspan(100));
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += sent[i] - wanted[i];
  }
  for (std::size_t i = 0; i < sum.size(); ++i) sum[i] = -sum[i];
  CHECK(farthest(sum, rest) < 1e-6);
  CHECK(farthest(sum, std::vector<float>(sum.size())) > 0.1);
}

TEST_CASE("a result in bits is checked like any other") {
  const testing::TempDir dir;
  ModelWeights change = drawn_weights(2);
  const TensorLayout base = change.layout;
  const auto check = [&](const std::string& file, const TensorLayout& layout) {
    write_file_atomic(dir / "result", file);
    return check_result(dir / "result", layout);
  };
  const double whole = check(write_result(change, {}, Width::full), base).norm;
  const ResultCheck good = check(write_result_in_bits(change, base, 2, {}), base);
  CHECK(good.fault.empty());
  CHECK(std::abs(good.norm / whole - 1) < 0.1);

  TensorLayout longer = base;
  longer.tensors[1].shape = {2000};
  CHECK(check(write_result_in_bits(change, base, 2, {}), longer).fault.find("sparse.bits") !=
        std::string::npos);
  change.of(*base.find("large")).floats[200'000] = std::nanf("");
  CHECK(check(write_result_in_bits(change, base, 2, {}), base)
            .fault.starts_with("tensor \"large\" holds a number that is not finite"));
}

TEST_CASE("bits are refused with settings that would be sent in full, or must not be rounded") {
  const Json change = GENERATE(
      Json{{"local", {{"ema", 0.9}}}}, Json{{"local", {{"state", "mean"}}}},
      Json{{"rule", {{"name", "aeasgd"}}}}, Json{{"compression", {{"wire", "bits"}, {"bits", 3}}}},
      Json{{"compression", {{"bits", 1}}}});
  Json job = to_json(testing::job_of(2, 1, 3));
  job["compression"] = {{"wire", "bits"}};
  CHECK(job_spec_from_json(job).compression.bits_of_steps() == 2);
  job.update(change);
  CHECK_THROWS_WITH(job_spec_from_json(job), Catch::Matchers::Contains("bits"));
}

}  // namespace frag::rounds
