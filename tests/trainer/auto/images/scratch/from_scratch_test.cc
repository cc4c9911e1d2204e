// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/scratch/from_scratch.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <memory>

#include "libfrag/base/file.h"
#include "libfrag/image/encode.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/auto/images/scratch/scratch_fragments.h"
#include "trainer/auto/images/scratch/scratch_plan.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/evaluation/metrics/probabilities.h"

using namespace frag;
using namespace frag::trainer;

namespace {

constexpr std::uint32_t kImagesPerClass = 6, kImages = 3 * kImagesPerClass;

// Stripes in three splits. Image i of a class is in fold i % 2.
class Stripes {
 public:
  Stripes() {
    CutOptions options;
    options.images = folder_ / "images";
    options.dataset = folder_ / "dataset";
    options.recipe = parse_recipe("tile = 12\nstride = 12\nangles = '0,90'", "recipe");
    for (std::uint32_t i = 0; i < kImages; ++i) {
      const std::uint32_t label = i / kImagesPerClass, fold = i % 2;
      const std::filesystem::path place = options.images / std::to_string(label);
      make_folders(place);
      write_file_atomic(place / (std::to_string(i % kImagesPerClass) + ".png"),
                        encode_png(test::striped_image(label, i, 24)));
      items.all.push_back({.sources = {i}, .label = label, .group = i});
      items.folds.push_back(fold);
    }
    cut(options);
    access = open_access({options.dataset});
    set_compute_threads(1);
  }

  Learned learn(std::uint64_t seed = 1) { return learn_from_scratch(*access, items, 0, seed); }

  std::unique_ptr<Access> access;
  Items items;
  const Transcript told;

 private:
  test::TempDir folder_;
};

std::vector<float> row_of(const Learned& learned, std::size_t item) {
  const auto row = Probabilities(learned.probabilities, 3).row(item);
  return {row.begin(), row.end()};
}

}  // namespace

TEST_CASE("networks from scratch classify held-out images of all splits, repeatably") {
  Stripes stripes;
  const Catalog& catalog = stripes.access->catalog();
  REQUIRE(catalog.splits().size() > 1);
  const Learned learned = stripes.learn();
  const auto called = most_probable(Probabilities(learned.probabilities, 3));
  REQUIRE(called.size() == kImages);
  int right = 0;
  const SeenCheck seen(learned.classifier.network.card().seen, catalog);
  for (std::uint32_t i = 0; i < kImages; ++i) {
    right += called[i] == stripes.items.all[i].label ? 1 : 0;
    CHECK(seen.trained(i) == Answer::yes);
    CHECK(learned.moments.at(2 * i) == Approx(120).margin(20));
  }
  CHECK(right >= 14);
  CHECK(learned.classifier.network.card().input == 12);
  CHECK(choices_in(stripes.told).size() == 1);
  CHECK(stripes.learn().classifier.network.weights() == learned.classifier.network.weights());
}

TEST_CASE("the other images of a fold do not change what is said about one of them") {
  Stripes stripes;
  const Learned before = stripes.learn();
  // Image 2 of fold 0 becomes image 8, which has another class.
  stripes.items.all[2] = stripes.items.all[8];
  const Learned after = stripes.learn();
  CHECK(row_of(after, 0) == row_of(before, 0));
  CHECK(row_of(after, 1) != row_of(before, 1));
  CHECK(SeenCheck(after.classifier.network.card().seen, stripes.access->catalog()).trained(2) ==
        Answer::no);
}

TEST_CASE("a class that only the held-out fold has is never the answer") {
  Stripes stripes;
  std::fill_n(stripes.items.folds.begin(), kImagesPerClass, 0);
  const auto called = most_probable(Probabilities(stripes.learn().probabilities, 3));
  CHECK(std::count(called.begin(), called.begin() + kImagesPerClass, 0) == 0);
}

TEST_CASE("without folds there is a network but no estimate") {
  Stripes stripes;
  stripes.items.folds.clear();
  const Learned learned = stripes.learn();
  CHECK(learned.probabilities.empty());
  CHECK(learned.moments.size() == 2 * kImages);
  CHECK(learned.classifier.network.card().temperature == 1);
}

TEST_CASE("a group is classified by its upright fragments, and a fragment by itself") {
  const Stripes stripes;
  const auto ids_of = [&](const Items& items, std::uint64_t per_source) {
    const auto read = read_scratch_fragments(*stripes.access, items, {.edge = 12}, per_source, 1);
    return read.set.subset(read.of_items.at(0)).ids();
  };
  const Items group{.unit = Unit::group, .all = {{.sources = {0, 2}}}, .folds = {}};
  CHECK(ids_of(group, 100) == std::vector<FragmentId>{0, 1, 2, 3, 16, 17, 18, 19});
  CHECK(ids_of(group, 1) == std::vector<FragmentId>{2, 18});
  const Items one{.unit = Unit::fragment, .all = {{.sources = {1}, .fragment = 13}}, .folds = {}};
  CHECK(ids_of(one, 100) == std::vector<FragmentId>{13});
}

TEST_CASE("steps grow with the time, up to what few images need") {
  const Stripes stripes;
  const auto epochs = [&](double seconds) {
    return plan_scratch(stripes.access->catalog(), stripes.items, seconds, 1).settings.epochs;
  };
  CHECK(epochs(0) > 0);
  CHECK(epochs(0) < epochs(600));
  CHECK(epochs(600) == epochs(1e9));
}
