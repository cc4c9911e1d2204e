// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/input_match.h"

#include <catch2/catch.hpp>

#include "tests/trainer/learning_sets.h"
#include "trainer/encoders/pretrained.h"

using namespace frag;
using namespace frag::trainer;

namespace {

InputFacts usual_input() {
  return {.tile = 64,
          .recipe = Recipe(),
          .pixel_sizes = PixelSizes{0.5, 0.5, 0.5},
          .channels = 3,
          .bits = 8,
          .levels = Levels{.low = 10, .high = 200, .dimmest = 40, .coloured = true}};
}

template <class Change>
std::vector<Aspect> aspects_after(const Change& change) {
  InputFacts given = usual_input();
  change(given);
  std::vector<Aspect> aspects;
  for (const Difference& difference : compare_input(usual_input(), given))
    aspects.push_back(difference.aspect);
  return aspects;
}

// Stripes as a camera with 12 bits stores them.
FragmentSet twelve_bit_stripes() {
  FragmentSet set({.edge = 32, .channels = 1, .bits = 16});
  for (std::uint32_t i = 0; i < 9; ++i) {
    const Image plain = test::striped_image(i % 3, 1000 + i);
    Image deep(32, 32, 1, 16);
    for (std::int64_t y = 0; y < 32; ++y) {
      for (std::int64_t x = 0; x < 32; ++x)
        deep.row16(y)[x] = static_cast<std::uint16_t>(plain.row(y)[x] * 16);
    }
    set.add(deep, i % 3, 0);
  }
  return set;
}

ModelCard card_with_levels(const FragmentSet& set) {
  ModelCard card = test::striped_card(set);
  card.bits = set.shape().bits;
  LevelCounter counter;
  counter.add(set);
  card.levels = counter.levels();
  return card;
}

}  // namespace

TEST_CASE("each difference of the input is named by itself") {
  using Aspects = std::vector<Aspect>;
  CHECK(aspects_after([](InputFacts&) {}).empty());
  CHECK(aspects_after([](InputFacts& in) { in.tile = 32; }) == Aspects{Aspect::tile});
  CHECK(aspects_after([](InputFacts& in) { in.tile = 0; }) == Aspects{Aspect::tile});
  CHECK(aspects_after([](InputFacts& in) { in.pixel_sizes->most = 1; }) ==
        Aspects{Aspect::pixel_size});
  CHECK(aspects_after([](InputFacts& in) { in.pixel_sizes.reset(); }) ==
        Aspects{Aspect::pixel_size});
  CHECK(aspects_after([](InputFacts& in) { in.recipe->contrast = Contrast::clahe; }) ==
        Aspects{Aspect::contrast});
  CHECK(aspects_after([](InputFacts& in) {
          in.recipe->picked = {0, 2};
        }) == Aspects{Aspect::channels});
  CHECK(aspects_after([](InputFacts& in) { in.levels->coloured = false; }) ==
        Aspects{Aspect::channels});
  CHECK(aspects_after([](InputFacts& in) { in.bits = 16; }) == Aspects{Aspect::bits});
  CHECK(aspects_after([](InputFacts& in) { in.levels->high = 20; }) == Aspects{Aspect::levels});
}

TEST_CASE("what shows the same to a network is no difference") {
  CHECK(aspects_after([](InputFacts& in) {
          in.tile = 128;
          in.pixel_sizes = {0.25, 0.25, 0.26};
          in.recipe->level = 1;
        }).empty());
  CHECK(aspects_after([](InputFacts& in) {
          in.tile = 0;
          in.image_edge = 64;
        }).empty());
  CHECK(aspects_after([](InputFacts& in) {
          in.levels->high = 20;  // as in the darkest class
          in.all_classes = false;
        }).empty());
}

TEST_CASE("tiles at several magnifications get a note") {
  ModelCard card = card_with_levels(twelve_bit_stripes());
  card.fragment = 64;
  card.pixel_sizes = {0.48, 0.5, 0.52};
  CHECK(magnification_note(card).empty());
  card.pixel_sizes->least = 0.25;
  CHECK_THAT(magnification_note(card), Catch::EndsWith("--micrometres-per-pixel 0.5"));
  card.fragment = 0;
  CHECK(magnification_note(card).empty());
}

TEST_CASE("first weights see images of 12 bits as they saw those of 8") {
  const FragmentSet plain = test::striped_set(9), deep = twelve_bit_stripes();
  Network first(card_with_levels(plain), 1);
  const Pretrained pretrained{.name = "first",
                              .digest = "",
                              .weights = first.numbers(),
                              .card = first.card(),
                              .mean = first.card().mean,
                              .deviation = first.card().deviation};
  const std::vector<float> wanted = first.logits(plain);
  CHECK(network_from(pretrained, card_with_levels(plain), 2).logits(plain) == wanted);
  CHECK_THAT(network_from(pretrained, card_with_levels(deep), 2).logits(deep),
             Catch::Matchers::Approx(wanted).margin(0.01F));
}

TEST_CASE("weights that 0.2.0 trained on tars do not know their tile") {
  const ModelCard card{.model = "small",
                       .classes = {"a", "b"},
                       .channels = 1,
                       .input = 32,
                       .mean = {0},
                       .deviation = {1},
                       .recipe = parse_recipe("fit = 'whole'\nangles = 0\nbits = 16", "recipe")};
  const ModelCard stored = model_card_from_json(to_json(card), "the card");
  CHECK_FALSE(differs_in(compare_input(facts_of(stored), usual_input()), Aspect::tile));
}
