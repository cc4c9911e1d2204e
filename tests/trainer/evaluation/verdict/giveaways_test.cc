// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/giveaways.h"

#include <catch2/catch.hpp>

#include "tests/trainer/evaluation/verdict/simulated.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// The kinds of the warnings, and the names of their columns.
std::string warned(const Trial& trial) {
  std::string kinds;
  for (const VerdictWarning& warning : judge(trial).warnings)
    kinds += warning.kind + (warning.column.empty() ? "" : " " + warning.column) + ";";
  return kinds;
}

template <class Value>
void add_column(Trial& trial, const std::string& name, Value value) {
  Column column{name, {}};
  for (std::size_t i = 0; i < trial.truth.size(); ++i)
    column.values.push_back(name + std::to_string(value(i)));
  trial.columns.push_back(column);
}

}  // namespace

TEST_CASE("colour and sizes that give the class away are warnings, also without answers") {
  Trial trial = test::trial_of({12, 12});
  trial.folds.clear();
  SplitMix64 random(1);
  for (const std::uint32_t label : trial.truth) {
    trial.moments.insert(trial.moments.end(),
                         {static_cast<float>(3 * label + random.uniform()), 1});
    trial.pixel_sizes.push_back(0.5 + label + random.uniform() / 100);
    trial.widths.push_back(label == 0 ? 640 : 480);
    trial.heights.push_back(label == 0 ? 480 : 640);
  }
  CHECK(warned(trial) == "colour;pixel_size;image_size;");
}

TEST_CASE("a site that goes with the class is a warning, ids and class names are not") {
  Trial trial = test::trial_of({10, 10, 10, 10});
  add_column(trial, "id", [](std::size_t i) { return i; });
  add_column(trial, "CLASS", [&](std::size_t i) { return trial.truth[i]; });
  add_column(trial, "batch", [&](std::size_t i) { return trial.truth[i]; });
  add_column(trial, "site", [&](std::size_t i) { return trial.truth[i] / 2; });
  add_column(trial, "scanner", [](std::size_t i) { return i % 2; });
  add_column(trial, "constant", [](std::size_t) { return 1; });
  trial.columns.push_back({"unknown", std::vector<std::string>(40)});
  CHECK(warned(trial) == "column batch;column site;");
}

TEST_CASE("noise is no warning, even if all items of a group share it") {
  const std::uint32_t per_group = GENERATE(1, 8);
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Trial trial = test::trial_of({48, 48});
    trial.folds.clear();
    for (std::uint32_t& group : trial.groups) {
      group /= per_group;
      SplitMix64 random(seed * 1000 + group);
      trial.moments.insert(trial.moments.end(), {static_cast<float>(random.uniform()), 1});
      trial.pixel_sizes.push_back(1 + random.uniform());
    }
    add_column(trial, "slide", [&](std::size_t i) { return trial.groups[i]; });
    add_column(trial, "day",
               [&](std::size_t i) { return mix64(seed * 999 + trial.groups[i]) % 3; });
    CHECK(warned(trial).empty());
  }
}

TEST_CASE("colour that does as well as the model is a warning with few groups too") {
  Trial trial = test::trial_of({50, 50});
  trial.folds.clear();
  for (std::uint32_t& group : trial.groups) group %= 5;
  trial.probabilities = test::answers_of(trial, 0);
  trial.baseline = trial.truth;
  const Verdict verdict = judge(trial);
  REQUIRE(verdict.warnings.size() == 1);
  CHECK(verdict.warnings[0].kind == "colour");
}
