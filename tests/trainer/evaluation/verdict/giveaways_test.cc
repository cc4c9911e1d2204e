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
  for (const VerdictWarning& warning : judge(trial).warnings) {
    kinds += warning.kind + (warning.column.empty() ? "" : " " + warning.column);
    for (const std::string& kind : warning.also) kinds += "+" + kind;
    kinds += ";";
  }
  return kinds;
}

template <class Value>
void add_column(Trial& trial, const std::string& name, Value value) {
  Column column{name, {}};
  for (std::size_t i = 0; i < trial.truth.size(); ++i)
    column.values.push_back(name + std::to_string(value(i)));
  trial.columns.push_back(column);
}

// Noise on images of 256 px; paint(item, x, y, level) gives the final level of a pixel.
template <class Paint>
Trial sketched_trial(const Paint& paint) {
  Trial trial = test::trial_of({12, 12});
  trial.widths = trial.heights = std::vector<std::int64_t>(24, 256);
  SplitMix64 random(1);
  for (std::size_t item = 0; item < 24; ++item) {
    Sketch& sketch = trial.sketches.emplace_back();
    for (std::size_t i = 0; i < kSketchEdge * kSketchEdge; ++i)
      sketch.push_back(static_cast<std::uint8_t>(
          paint(item, i % kSketchEdge, i / kSketchEdge, 100 + random.below(40))));
  }
  return trial;
}

Trial with_bars(std::size_t first_item, std::size_t top) {
  return sketched_trial([=](std::size_t item, std::size_t x, std::size_t y, std::uint64_t level) {
    return item >= first_item && x >= 60 && x < 110 && y >= top && y < top + 2 ? 255 : level;
  });
}

}  // namespace

TEST_CASE("colour and sizes that give the class away are one warning, also without answers") {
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
  CHECK(warned(trial) == "pixel_size+image_size+colour;");
  CHECK_THAT(judge(trial).warnings.at(0).text, Catch::Contains("class1 typically has 480x640 px") &&
                                                   Catch::EndsWith("same magnification."));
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
  CHECK(warned(trial) == "column batch+column;");
  CHECK_THAT(judge(trial).warnings.at(0).text, Catch::Contains("site"));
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

TEST_CASE("a scale bar in most images of one class is shown, with the crop that removes it") {
  const Json warning = to_json(judge(with_bars(14, 117)))["warnings"].at(0);
  CHECK(warning["kind"] == "mark");
  CHECK(std::stoi(warning["place"]["name"].get<std::string>()) >= 14);
  CHECK(warning["place"]["box"][1] == 112.0 / 128);
  CHECK_THAT(warning["text"].get<std::string>(), Catch::EndsWith("--crop bottom=32."));
}

TEST_CASE("a bar in all classes, in none, or in the middle is no warning") {
  CHECK(warned(with_bars(0, 117)).empty());
  CHECK(warned(with_bars(24, 117)).empty());
  CHECK(warned(with_bars(12, 63)).empty());
}

TEST_CASE("a margin of any width is a warning, unless the inside tells as much") {
  const auto darkened = [](std::size_t least) {
    return sketched_trial([=](std::size_t item, std::size_t x, std::size_t y, std::uint64_t level) {
      return item < 12 && std::min(x, y) < least + 2 * item ? level / 4 : level;
    });
  };
  CHECK(warned(darkened(5)) == "margin;");
  CHECK(warned(darkened(kSketchEdge)).empty());
}

TEST_CASE("a file format is a warning if it goes with the class") {
  Trial trial = test::trial_of({12, 12});
  for (std::size_t i = 0; i < 24; ++i) trial.formats.emplace_back(i % 2 == 0 ? "jpg" : "png");
  CHECK(warned(trial).empty());
  std::ranges::sort(trial.formats);
  CHECK(warned(trial) == "format;");
}
