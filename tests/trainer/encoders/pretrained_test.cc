// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/pretrained.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"

using namespace frag;
using namespace frag::trainer;
using Catch::Matchers::Contains;

namespace {

const std::vector<std::string> kMaterials{"cork", "linen"};

ModelCard card_of(const std::string& model, std::int64_t channels,
                  const std::vector<std::string>& classes) {
  const auto all = static_cast<std::size_t>(channels);
  return {.model = model,
          .classes = classes,
          .channels = channels,
          .input = 32,
          .mean = std::vector<double>(all, 100),
          .deviation = std::vector<double>(all, 50)};
}

Pretrained pretrained_of(const Network& network) {
  const ModelCard& card = network.card();
  return {.name = "run",
          .digest = {},
          .weights = network.numbers(),
          .card = card,
          .mean = card.mean,
          .deviation = card.deviation};
}

FragmentSet grey_fragments(std::int64_t channels) {
  FragmentSet set({.edge = 32, .channels = channels});
  for (std::uint32_t i = 0; i < 4; ++i) set.add(test::striped_image(i % 3, i), 0, i);
  return set;
}

}  // namespace

TEST_CASE("a grey network computes what the colour network computed from grey images") {
  Network colour(card_of("resnet18_small", 3, kMaterials), 1);
  Network grey = network_from(pretrained_of(colour), card_of("resnet18_small", 1, kMaterials), 9);
  const auto expected = colour.logits(grey_fragments(3));
  const auto computed = grey.logits(grey_fragments(1));
  REQUIRE(computed.size() == expected.size());
  for (std::size_t i = 0; i < computed.size(); ++i)
    CHECK(computed[i] == Approx(expected[i]).margin(1e-4));
}

TEST_CASE("a colour network computes what the grey network computed from grey images") {
  Network grey(card_of("small", 1, kMaterials), 1);
  Network colour = network_from(pretrained_of(grey), card_of("small", 3, kMaterials), 9);
  const auto expected = grey.logits(grey_fragments(1));
  const auto computed = colour.logits(grey_fragments(3));
  for (std::size_t i = 0; i < computed.size(); ++i)
    CHECK(computed[i] == Approx(expected[i]).margin(1e-4));
}

TEST_CASE("the last layer is new if the classes are") {
  const auto [classes, is_kept] = GENERATE(
      table<std::vector<std::string>, bool>({{kMaterials, true}, {{"linen", "cork"}, false}}));
  const Network first(card_of("small", 1, kMaterials), 1);
  const Network next = network_from(pretrained_of(first), card_of("small", 1, classes), 9);
  const auto numbers = [](const Network& network, const char* name) {
    const auto weights = network.numbers();
    return weights.of(*weights.layout.find(name)).floats;
  };
  CHECK((numbers(next, "head.weight") == numbers(first, "head.weight")) == is_kept);
  CHECK(numbers(next, "conv3.weight") == numbers(first, "conv3.weight"));
}

TEST_CASE("weights with depths give the whole encoder, and not their last layer") {
  const ModelCard card = card_of("small", 1, kMaterials);
  Network first(card, 1);
  const std::vector<float> own = first.features(grey_fragments(1));
  first.set_depths({1});
  first.set_head(std::vector<float>(256, 1), std::vector<float>(2, 1));
  Network next = network_from(pretrained_of(first), card, std::nullopt);
  CHECK(next.features(grey_fragments(1)) == own);
  CHECK(next.logits(grey_fragments(1)) == std::vector<float>(8));
  CHECK(network_from(pretrained_of(first), first.card(), 9).logits(grey_fragments(1)) ==
        first.logits(grey_fragments(1)));
}

TEST_CASE("the head of every model is its last linear layer") {
  const auto [model, head] = GENERATE(table<std::string, std::set<std::string>>(
      {{"resnet18", {"fc.weight", "fc.bias"}},
       {"mobilenet_v3_small", {"classifier.3.weight", "classifier.3.bias"}},
       {"vgg16", {"classifier.6.weight", "classifier.6.bias"}}}));
  ModelCard card = card_of(model, 3, kMaterials);
  card.input = 224;
  CHECK(head_tensors(card) == head);
}

TEST_CASE("weights of another model are refused with the tensors that do not fit") {
  const Network first(card_of("resnet18_small", 1, kMaterials), 1);
  const auto error = test::error_of(
      [&] { network_from(pretrained_of(first), card_of("small", 1, kMaterials), 9); });
  CHECK(error.code() == Errc::bad_input);
  CHECK_THAT(error.what(),
             Contains("run does not fit the model small: conv1.weight is [64, 1, 3, 3] "
                      "instead of [32, 1, 3, 3], conv1.bias is missing"));
}

TEST_CASE("torchvision's Inception expects levels from -1 to 1, and need not use its second head") {
  const test::TempDir folder;
  ModelCard card = card_of("inception_v3_aux", 3, kMaterials);
  card.input = 299;
  auto published = Network(card, 1).numbers();
  published.layout.card = nullptr;
  write_file_atomic(folder / "model.safetensors", rounds::write_weights(published));
  const Pretrained pretrained = read_pretrained(folder.path());
  card.classes.emplace_back("wool");
  card.model = GENERATE("inception_v3", "inception_v3_aux");
  CHECK(network_from(pretrained, card, 9).card().deviation == std::vector(3, 127.5));
}

TEST_CASE("a folder of a model hub tells the mean and deviation of its pixels") {
  const test::TempDir hub;
  const Network network(card_of("small", 3, kMaterials), 1);
  auto published = network.numbers();
  published.layout.card = nullptr;
  write_file_atomic(hub / "model.safetensors", rounds::write_weights(published));
  SECTION("in config.json") {
    test::write_text(hub / "config.json",
                     R"({"pretrained_cfg": {"mean": [0.5, 0.5, 0.5], "std": [0.2, 0.4, 0.6]}})");
    const Pretrained pretrained = read_pretrained(hub.path());
    CHECK(pretrained.mean == std::vector<double>{127.5, 127.5, 127.5});
    CHECK(pretrained.deviation == std::vector<double>{51, 102, 153});
  }
  SECTION("otherwise they are those of ImageNet") {
    CHECK(read_pretrained(hub.path()).mean[0] == Approx(123.675));
  }
  SECTION("and a wrong one is refused") {
    test::write_text(hub / "config.json", R"({"pretrained_cfg": {"mean": [123, 117, 104]}})");
    CHECK_THROWS_WITH(read_pretrained(hub.path()), Contains("config.json: \"mean\" must hold"));
  }
}
