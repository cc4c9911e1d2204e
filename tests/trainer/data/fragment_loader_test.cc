// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/fragment_loader.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <fstream>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/image/label_image.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;
using frag::test::error_of;
using frag::test::TempDir;

namespace {

constexpr std::int64_t kBatch = 8;

LoaderPlan plan_of(std::uint64_t count, const Augmentation& augment = {}) {
  return {.sample = {.count = count, .seed = 3},
          .epochs = 2,
          .batch = kBatch,
          .shape = {.edge = 16, .channels = 1},
          .augment = augment,
          .seed = 9};
}

Normaliser plain_normaliser() {
  ModelCard card;
  card.channels = 1;
  card.input = 16;
  card.mean = {0};
  card.deviation = {1};
  return Normaliser(card);
}

struct Loaded {
  std::vector<FragmentId> ids;
  std::vector<float> pixels;
  std::vector<std::size_t> sizes;   // batch sizes
  std::vector<std::size_t> places;  // of a rank's fragments among those of all ranks
};

Loaded load_epoch(FragmentLoader& loader, std::int64_t epoch, std::int64_t step = 0) {
  loader.begin(epoch, step);
  Loaded all;
  while (const Batch* batch = loader.next()) {
    all.ids.insert(all.ids.end(), batch->ids.begin(), batch->ids.end());
    all.pixels.insert(all.pixels.end(), batch->pixels.begin(), batch->pixels.end());
    for (const std::int64_t row : batch->rows)
      all.places.push_back(all.sizes.size() * kBatch + static_cast<std::size_t>(row));
    all.sizes.push_back(batch->size());
  }
  return all;
}

// Changes a byte of the first source in the store's first tar.
void damage_first_source(const std::filesystem::path& dataset) {
  std::fstream file(dataset / "store" / "00000.tar",
                    std::ios::in | std::ios::out | std::ios::binary);
  file.seekp(512 + 100);
  file.put('\xee');
}

}  // namespace

TEST_CASE("a loader delivers the sample's fragments in sample order") {
  const TempDir dir;
  const std::string dataset = test::small_dataset(dir).string();
  const auto access = open_access({dataset});
  const Normaliser normaliser = plain_normaliser();
  const LoaderPlan plan = plan_of(30);
  FragmentLoader loader(*access, normaliser, plan);
  const Loaded loaded = load_epoch(loader, 0);
  const auto again = open_access({dataset});
  FragmentSet set(plan.shape);
  again->read({.spec = plan.sample}, [&](const Fragment& one) {
    set.add(one.pixels, one.class_number, one.source, one.id);
  });
  CHECK(loaded.sizes == std::vector<std::size_t>{8, 8, 8, 6});
  CHECK(loaded.ids == set.ids());
  std::vector<float> expected;
  for (std::size_t i = 0; i < set.size(); ++i)
    expected.insert(expected.end(), set.pixels(i), set.pixels(i) + set.stride());
  CHECK(loaded.pixels == expected);
}

TEST_CASE("an epoch started at a later step continues as if started at its beginning") {
  const TempDir dir;
  const std::string dataset = test::small_dataset(dir).string();
  const auto access = open_access({dataset});
  const Normaliser normaliser = plain_normaliser();
  const LoaderPlan plan =
      plan_of(30, {.turns = true, .rotate = true, .light = 0.2, .blur = 1, .noise = 0.05});
  FragmentLoader whole(*access, normaliser, plan);
  load_epoch(whole, 0);
  const Loaded second = load_epoch(whole, 1);
  const auto other = open_access({dataset});
  FragmentLoader late(*other, normaliser, plan);
  const Loaded rest = load_epoch(late, 1, 2);
  CHECK(rest.sizes == std::vector<std::size_t>{8, 6});
  CHECK(rest.ids == std::vector<FragmentId>(second.ids.begin() + 16, second.ids.end()));
  CHECK(rest.pixels ==
        std::vector<float>(second.pixels.begin() + 16 * 16 * 16, second.pixels.end()));
}

TEST_CASE("ranks read disjoint shares of each batch, with the same augmentation") {
  const TempDir dir;
  const std::string dataset = test::small_dataset(dir).string();
  const Normaliser normaliser = plain_normaliser();
  LoaderPlan plan = plan_of(30, {.turns = true, .light = 0.2});
  const std::size_t values = 16 * 16;
  const auto access = open_access({dataset});
  FragmentLoader whole(*access, normaliser, plan);
  const Loaded all = load_epoch(whole, 0, 1);
  std::vector<int> readers(all.ids.size());
  plan.ranks = 3;
  for (plan.rank = 0; plan.rank < plan.ranks; ++plan.rank) {
    const auto other = open_access({dataset});
    FragmentLoader loader(*other, normaliser, plan);
    const Loaded share = load_epoch(loader, 0, 1);
    CHECK(share.sizes.size() == all.sizes.size());
    for (std::size_t i = 0; i < share.ids.size(); ++i) {
      CHECK(share.ids[i] == all.ids.at(share.places[i]));
      CHECK(std::equal(share.pixels.data() + i * values, share.pixels.data() + (i + 1) * values,
                       all.pixels.data() + share.places[i] * values));
      ++readers.at(share.places[i]);
    }
  }
  CHECK(readers == std::vector(22, 1));
}

TEST_CASE("a rank's batch is empty if none of its positions is in it") {
  const TempDir dir;
  const auto access = open_access({test::small_dataset(dir).string()});
  const Normaliser normaliser = plain_normaliser();
  LoaderPlan plan = plan_of(6);
  plan.batch = 4;
  plan.rank = 2;
  plan.ranks = 3;
  FragmentLoader loader(*access, normaliser, plan);
  CHECK(load_epoch(loader, 0).sizes == std::vector<std::size_t>{2, 0});
}

TEST_CASE("an epoch's outline counts its classes") {
  const TempDir dir;
  const auto access = open_access({test::small_dataset(dir).string()});
  const Normaliser normaliser = plain_normaliser();
  FragmentLoader loader(*access, normaliser, plan_of(31));
  EpochOutline outline = loader.begin(0, 0);
  CHECK(outline.positions == 31);
  std::sort(outline.class_counts.begin(), outline.class_counts.end());
  CHECK(outline.class_counts == std::vector<std::uint64_t>{10, 10, 11});
}

TEST_CASE("a loader can be destroyed while its queue is full") {
  const TempDir dir;
  const auto access = open_access({test::small_dataset(dir).string()});
  const Normaliser normaliser = plain_normaliser();
  LoaderPlan plan = plan_of(60);
  plan.epochs = 1000;
  FragmentLoader loader(*access, normaliser, plan);
  loader.begin(0, 0);
  CHECK(loader.next()->size() == kBatch);
}

TEST_CASE("an impossible sample makes begin throw") {
  const TempDir dir;
  const auto access = open_access({test::small_dataset(dir).string()});
  const Normaliser normaliser = plain_normaliser();
  FragmentLoader loader(*access, normaliser, plan_of(1'000'000));
  CHECK(error_of([&] { loader.begin(0, 0); }).code() == Errc::bad_input);
}

TEST_CASE("fragments of a damaged source are counted, named and left out") {
  const TempDir dir;
  const auto dataset = test::small_dataset(dir);
  damage_first_source(dataset);
  const auto access = open_access({dataset.string()});
  const Normaliser normaliser = plain_normaliser();
  LoaderPlan plan = plan_of(60);
  plan.sample.split = access->catalog().sources().split(0);
  FragmentLoader loader(*access, normaliser, plan);
  const Loaded loaded = load_epoch(loader, 0);
  const LeftOut left_out = loader.left_out();
  CHECK(loaded.sizes.size() == 8);
  CHECK(loaded.ids.size() + left_out.fragments == 60);
  REQUIRE(left_out.fragments > 0);
  CHECK(left_out.reasons.front().find(access->catalog().sources()[0].name) != std::string::npos);
  CHECK(std::none_of(loaded.ids.begin(), loaded.ids.end(),
                     [&](FragmentId id) { return access->catalog().source_of(id) == 0; }));
}

TEST_CASE("the labels of a batch follow their pixels through every turn and shift") {
  const TempDir dir;
  std::filesystem::create_directories(dir / "images/masks");
  Image blocks(96, 96, 1);  // its own mask, with a third that has no class
  for (std::int64_t y = 0; y < 96; ++y) {
    for (std::int64_t x = 0; x < 96; ++x)
      blocks.row(y)[x] = static_cast<std::uint8_t>(100 * ((x / 11 + 2 * (y / 17)) % 3));
  }
  for (const char* name : {"images/a.png", "images/masks/a.png"})
    test::write_png(dir / name, blocks);
  CutOptions options = test::small_cut(dir);
  options.recipe = with_keys(options.recipe, std::vector<KeyText>{{"angles", "0,30"},
                                                                  {"split", "train"},
                                                                  {"labels", "masks/{stem}.png"},
                                                                  {"values", "a=0,b=100"},
                                                                  {"min_share", "0.1"}});
  cut(options);
  const auto access = open_access({(dir / "dataset").string()});
  LoaderPlan plan = plan_of(20, parse_augmentation("turns,rotate,shift:5"));
  plan.sample.balance = Balance::by_masks;
  plan.sample.repeats = Repeats::allow;
  plan.shape.edge = 32;
  plan.shape.window = GENERATE(32, 64);
  const Normaliser normaliser = plain_normaliser();
  FragmentLoader loader(*access, normaliser, plan);
  loader.begin(0, 0);
  double equal = 0, labelled = 0;
  while (const Batch* batch = loader.next()) {
    REQUIRE(batch->labels.size() == batch->pixels.size());
    for (std::size_t i = 0; i < batch->labels.size(); ++i) {
      if (batch->labels[i] == kUnlabelled) continue;  // as is all beyond the image
      ++labelled;
      equal += std::lround(batch->pixels[i] / 100) == batch->labels[i] ? 1 : 0;
    }
  }
  CHECK(labelled / (20 * 32 * 32) == Approx(0.6).margin(0.1));
  // Blended pixels between the levels 0 and 200 look like 100. A shift by one pixel would cost
  // more.
  CHECK(equal / labelled > 0.9);
}

TEST_CASE("windows reach the rim of a fragment that is larger than they are") {
  const TempDir dir;
  std::filesystem::create_directories(dir / "images/masks");
  Image framed(96, 96, 1);
  for (std::int64_t y = 0; y < 96; ++y) {
    for (std::int64_t x = 0; x < 96; ++x) framed.row(y)[x] = x < 16 || x >= 80 ? 100 : 0;
  }
  for (const char* name : {"images/a.png", "images/masks/a.png"})
    test::write_png(dir / name, framed);
  CutOptions options = test::small_cut(dir);
  options.recipe = with_keys(options.recipe, std::vector<KeyText>{{"tile", "96"},
                                                                  {"angles", "0"},
                                                                  {"split", "train"},
                                                                  {"labels", "masks/{stem}.png"},
                                                                  {"values", "middle=0,rim=100"},
                                                                  {"min_share", "0.1"}});
  cut(options);
  const auto access = open_access({(dir / "dataset").string()});
  LoaderPlan plan = plan_of(20, parse_augmentation(GENERATE("none", "rotate")));
  plan.shape.edge = plan.shape.window = 32;
  plan.sample = sample_for(plan.sample, plan.shape);
  const Normaliser normaliser = plain_normaliser();
  FragmentLoader loader(*access, normaliser, plan);
  loader.begin(0, 0);
  std::int64_t trained = 0, validated = 0;
  while (const Batch* batch = loader.next()) trained += std::ranges::count(batch->labels, 1);
  const FragmentSet set = read_fragments(*access, plan.sample, plan.shape, "validation");
  for (std::size_t i = 0; i < set.size(); ++i) validated += std::ranges::count(set.mask(i), 1);
  CHECK(trained > 20 * 32 * 32 / 10);
  CHECK(validated > 20 * 32 * 32 / 10);
}
