// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/sweep/evolution.h"

#include <catch2/catch.hpp>
#include <cmath>

namespace frag::trainer {
namespace {

constexpr std::int64_t kEpochsOfWholeRun = 9;

SweepFile evolving_file(int seed) {
  return parse_sweep_file("[evolve]\nruns = 24\nseed = " + std::to_string(seed) + R"(
[evolve.choices]
lr = { log_uniform = [1e-5, 1] }
momentum = { uniform = [0, 1] }
input = { integers = [8, 64] }
)",
                          "s.toml");
}

// The best rate is 0.01 and the best momentum 0.9; a larger input costs more and helps a little.
SweepRow imagined_run(const SweptSettings& settings, const Evolution* hurdles_of = nullptr) {
  const Json given = to_json(settings);
  const double rate = given.at("lr"), momentum = given.at("momentum"), input = given.at("input");
  SweepRow row{describe(settings), settings, SweepRecord(), static_cast<std::int64_t>(input)};
  SweepResult& result = row.record->result;
  result.val_accuracy =
      0.9 - 0.1 * std::abs(std::log10(rate) + 2) - 0.3 * std::abs(momentum - 0.9) + input / 640;
  std::vector<std::optional<double>> hurdles;
  if (hurdles_of != nullptr) hurdles = hurdles_of->hurdles(row.operations.value());
  hurdles.resize(kEpochsOfWholeRun);
  for (const std::optional<double>& hurdle : hurdles) {
    result.scores.push_back(result.val_accuracy);
    ++result.epochs;
    result.stopped = hurdle && result.val_accuracy < *hurdle;
    if (result.stopped) break;
  }
  return row;
}

std::vector<SweepRow> imagined_evolution(const SweepFile& file) {
  Evolution evolution(file, kEpochsOfWholeRun, Watch::accuracy);
  std::vector<SweepRow> all;
  for (std::vector<SweptSettings> next; !(next = evolution.next()).empty();) {
    std::vector<SweepRow> rows;
    rows.reserve(next.size());
    for (const SweptSettings& settings : next) rows.push_back(imagined_run(settings, &evolution));
    evolution.tell(rows);
    all.insert(all.end(), rows.begin(), rows.end());
  }
  return all;
}

double best_accuracy_in(const std::vector<SweepRow>& rows) {
  return rows[ranked(rows, Watch::accuracy).front()].record.value().result.val_accuracy;
}

}  // namespace

TEST_CASE("an evolution spends the epochs of its runs, on more runs than those") {
  const std::vector<SweepRow> rows = imagined_evolution(evolving_file(1));
  std::int64_t epochs = 0;
  for (const SweepRow& row : rows) epochs += row.record.value().result.epochs;
  CHECK(epochs <= 24 * kEpochsOfWholeRun);
  CHECK(epochs > 23 * kEpochsOfWholeRun);
  CHECK(rows.size() > 24);
  CHECK(imagined_evolution(evolving_file(1)).back().run == rows.back().run);
}

TEST_CASE("an evolution finds a smooth optimum better than as many random runs") {
  double gain = 0;
  for (int seed = 1; seed <= 20; ++seed) {
    SweepFile file = evolving_file(seed);
    gain += best_accuracy_in(imagined_evolution(file));
    file.random.value().population = 0;
    std::vector<SweepRow> drawn;
    for (const SweptSettings& settings : plan_runs(file)) drawn.push_back(imagined_run(settings));
    gain -= best_accuracy_in(drawn);
  }
  CHECK(gain / 20 > 0.01);
}

TEST_CASE("each run of the front is cheaper than the better ones, and none has ended early") {
  const std::vector<SweepRow> rows = imagined_evolution(evolving_file(2));
  const std::vector<std::size_t> front = front_of(rows, Watch::accuracy);
  REQUIRE(front.size() > 1);
  CHECK(front.front() == ranked(rows, Watch::accuracy).front());
  for (std::size_t i = 1; i < front.size(); ++i) {
    CHECK(rows[front[i]].operations < rows[front[i - 1]].operations);
    CHECK_FALSE(rows[front[i]].record.value().result.stopped);
  }
}

TEST_CASE("an evolution ends when its few choices are tried") {
  const SweepFile file = parse_sweep_file(
      "[evolve]\nruns = 20\n[evolve.choices]\nlr = [0.1, 0.01]\n"
      "momentum = [0.9]\ninput = [8, 16]\n",
      "s.toml");
  CHECK(imagined_evolution(file).size() == 4);
}

}  // namespace frag::trainer
