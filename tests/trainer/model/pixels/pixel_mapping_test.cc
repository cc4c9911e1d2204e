// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/pixel_mapping.h"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/image/formats/read.h"
#include "libfrag/image/part.h"
#include "tests/support/support.h"
#include "trainer/prediction/planes.h"

using namespace frag;
using namespace frag::trainer;

namespace {

DecodedSource stained_tissue(const Box& box) {
  return {part_of(ImageFile::from_path(test::real_image("ihc.png")).read(0), box), {}};
}

// The largest difference between the features of `part`, and those of that part of `all`.
float largest_gap(const std::vector<float>& of_all, const Box& all,
                  const std::vector<float>& of_part, const Box& part) {
  float gap = 0;
  for (std::int64_t i = 0; i < std::ssize(of_part); ++i) {
    const std::int64_t x = i % part.width + part.x, y = i / part.width % part.height + part.y;
    const std::int64_t at = (i / (part.width * part.height) * all.height + y) * all.width + x;
    gap = std::max(
        gap, std::abs(of_part[static_cast<std::size_t>(i)] - of_all[static_cast<std::size_t>(at)]));
  }
  return gap;
}

Network random_transformer() {
  ModelCard card{.model = kTransformer,
                 .classes = {"a", "b"},
                 .channels = 3,
                 .input = 224,
                 .mean = {128, 128, 128},
                 .deviation = {50, 50, 50}};
  card.transformer.width = 64;
  card.transformer.depth = 1;
  card.transformer.heads = 1;
  card.transformer.patch = 14;
  return {card, 1};
}

}  // namespace

TEST_CASE("a pixel has the same features in every box", "[pixel_map]") {
  const Box all{0, 0, 501, 470};
  const DecodedSource pixels = stained_tissue(all);
  Network encoder = random_transformer();
  PatchScale scale{GENERATE(1, 2), {1}};
  scale.components = fit_components(PatchMap(scale, all).patches(encoder, pixels, 0), 64, 4);
  const auto features = [&](const Box& box) {
    std::array maps{PatchMap(scale, all)};
    maps[0].prepare(encoder, pixels, std::array{box});
    return pixel_features({3, 40}, maps, pixels, box);
  };
  const std::vector<float> of_all = features(all);
  for (const Box part : {Box{0, 0, 1, 1}, Box{243, 250, 17, 9}, Box{480, 13, 21, 457}})
    CHECK(largest_gap(of_all, all, features(part), part) < 0.01);
}

TEST_CASE("patches lie where their pixels are, however a fragment is turned", "[pixel_map]") {
  const Box all{0, 0, 392, 392};  // four fragments
  Network encoder = random_transformer();
  PatchScale scale{1, {1}};
  scale.components =
      fit_components(PatchMap(scale, all).patches(encoder, stained_tissue(all), 0), 64, 8);
  const auto patches_of = [&](const DecodedSource& pixels) {
    PatchMap map(scale, all);
    map.prepare(encoder, pixels, std::array{all});
    std::vector<float> planes(std::size_t{8} * 392 * 392);
    map.apply(all, planes);
    return planes;
  };
  const std::vector<float> blank = patches_of({Image(392, 392, 3), {}});
  for (const auto& [x, y] : {std::pair{35, 91}, {343, 63}, {77, 301}, {315, 371}}) {
    Image spotted(392, 392, 3);
    for (int row = y - 7; row < y + 7; ++row)
      std::fill_n(spotted.row(row) + std::ptrdiff_t{3} * (x - 7), 3 * 14, 255);
    const std::vector<float> planes = patches_of({std::move(spotted), {}});
    std::vector<float> change(std::size_t{392} * 392);
    for (std::size_t i = 0; i < planes.size(); ++i)
      change[i % change.size()] += std::abs(planes[i] - blank[i]);
    const auto most = std::ranges::max_element(change) - change.begin();
    CHECK(std::abs(most % 392 - x) < 7);
    CHECK(std::abs(most / 392 - y) < 7);
  }
}

TEST_CASE("filters do not depend on the direction", "[pixel_map]") {
  const Box all{0, 0, 64, 64};
  const DecodedSource pixels = stained_tissue(all);
  Image turned(64, 64, 3);
  for (std::int64_t i = 0; i < all.width * all.height; ++i)
    std::copy_n(pixels.whole.value().row(i / 64) + i % 64 * 3, 3,
                turned.row(63 - i % 64) + i / 64 * 3);
  const DecodedSource of_turned{std::move(turned), {}};
  const Box here{10, 20, 1, 1}, there{20, 53, 1, 1};
  CHECK(largest_gap(pixel_features({3, 40}, {}, pixels, here), {0, 0, 1, 1},
                    pixel_features({3, 40}, {}, of_turned, there), {0, 0, 1, 1}) < 0.01);
}

TEST_CASE("an image continues as its mirror image", "[pixel_map]") {
  const DecodedSource pixels{Image::from_packed("abcdef", 6, 1, 1), {}};
  CHECK(mirrored_part(pixels, {-3, 0, 4, 1}).packed() == "cbaa");
  CHECK(mirrored_part(pixels, {5, -1, 9, 2}).packed() == "ffedcbaabffedcbaab");
}
