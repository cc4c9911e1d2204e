// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/object_measures.h"

#include <catch2/catch.hpp>

#include "libfrag/image/objects/object_map.h"
#include "trainer/evaluation/verdict/verdict.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Each span of one row is an object.
ObjectMap row_of_objects(const std::vector<std::pair<int, int>>& spans) {
  std::vector<ObjectRun> runs;
  runs.reserve(spans.size());
  for (const auto& [begin, end] : spans)
    runs.push_back({0, begin, end, static_cast<std::uint32_t>(runs.size() + 1)});
  return {200, 1, std::move(runs), ObjectMap::Numbers::of_keys};
}

// Each image has 20 labelled objects of 10 px, and that many found ones of that diameter.
Trial trial_of_objects(const std::vector<std::size_t>& found, float diameter = 10) {
  Trial trial;
  trial.target = Target::object;
  trial.classes = {"background", "cell"};
  for (const std::size_t count : found) {
    TestedMap& map = trial.maps.emplace_back(TestedMap{PixelCounts(2)});
    map.counts.add(1, 1);
    const std::size_t matched = std::min<std::size_t>(20, count);
    map.objects = {{matched, 20 - matched, 0, 0, count - matched},
                   matched,
                   std::vector(20, 10.0F),
                   std::vector(count, diameter)};
    trial.names.push_back(std::to_string(trial.names.size()));
  }
  return trial;
}

}  // namespace

TEST_CASE("objects are matched, missed, merged, split or invented", "[objects]") {
  using enum ObjectFate;
  const ObjectMatch match = match_objects(
      row_of_objects({{0, 10}, {20, 30}, {30, 40}, {50, 70}, {80, 90}, {100, 110}}),
      row_of_objects({{1, 11}, {20, 40}, {50, 60}, {60, 70}, {100, 105}, {150, 160}}));
  CHECK(match.of_labelled == std::vector{matched, merged, merged, split, missed, missed});
  CHECK(match.of_found == std::vector{matched, merged, split, split, invented, invented});
  CHECK(match.counts.precision() == Approx(1.0 / 11));
  const ObjectMatch chipped =
      match_objects(row_of_objects({{0, 20}}), row_of_objects({{0, 16}, {16, 20}}));
  CHECK(chipped.of_found == std::vector{matched, invented});
}

TEST_CASE("the verdict on objects warns of errors in the median image, and in all", "[objects]") {
  const auto kinds_of = [](const Trial& trial) {
    std::string kinds;
    for (const VerdictWarning& one : judge(trial).warnings) kinds += one.kind;
    return kinds;
  };
  CHECK(kinds_of(trial_of_objects({20, 19, 21, 20})).empty());
  CHECK(kinds_of(trial_of_objects({16, 24, 17, 23})) == "count");  // the sum is right
  CHECK(kinds_of(trial_of_objects({20, 20, 20, 40})) == "count");  // the median image is right
  CHECK(kinds_of(trial_of_objects({20, 20, 20, 20}, 11.5)) == "sizes");
  CHECK(grade_of(judge(trial_of_objects({20, 19, 21, 20}))).is("good"));
  CHECK(grade_of(judge(trial_of_objects({20, 20}))).is("doubtful"));
  CHECK(grade_of(judge(trial_of_objects({0, 5, 0, 9}))).is("weak"));
  CHECK(grade_of(judge(trial_of_objects({}))).is("unknown"));
}

TEST_CASE("a rare class of objects that is never found, or never tested, gets a warning",
          "[objects]") {
  Trial trial = trial_of_objects({20, 20, 20});
  trial.classes.emplace_back("mitosis");
  for (TestedMap& map : trial.maps) {
    map.counts = PixelCounts(3);
    map.counts.add(1, 1);
    map.objects.by_class[1] = {19, 20};
  }
  CHECK(judge(trial).warns_of("scarce"));
  for (TestedMap& map : trial.maps) map.objects.by_class[2] = {1, 0};
  CHECK_FALSE(judge(trial).warns_of("scarce"));
  CHECK(of_objects::are_unreliable(judge(trial)));
}

TEST_CASE("weights carry the whole verdict on objects", "[objects]") {
  for (const Trial& trial : {trial_of_objects({16, 24, 17, 23}), trial_of_objects({})}) {
    const Verdict verdict = judge(trial);
    CHECK(to_json(verdict_of_figures(figures_of(verdict), trial.classes, "test")) ==
          to_json(verdict));
  }
}
