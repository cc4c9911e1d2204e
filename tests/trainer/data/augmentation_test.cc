// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/augmentation.h"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <cmath>
#include <set>

#include "libfrag/image/blur.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;
using frag::test::error_of;
using frag::test::noise_image;

namespace {

Image changed(const Image& image, const Augmentation& augmentation, std::uint64_t seed) {
  Image copy = image.clone();
  change_pixels(copy, augmentation, seed);
  return copy;
}

Image grey_square(std::uint8_t value) {
  Image image(64, 64, 1);
  for (std::int64_t y = 0; y < 64; ++y) std::fill_n(image.row(y), 64, value);
  return image;
}

double mean_of(const Image& image) {
  double sum = 0;
  for (const char sample : image.packed()) sum += static_cast<std::uint8_t>(sample);
  return sum / static_cast<double>(image.packed().size());
}

double deviation_of(const Image& image) {
  const double mean = mean_of(image);
  double sum = 0;
  for (const char sample : image.packed())
    sum += std::pow(static_cast<std::uint8_t>(sample) - mean, 2);
  return std::sqrt(sum / static_cast<double>(image.packed().size()));
}

}  // namespace

TEST_CASE("an augmentation survives its text form") {
  for (const char* text :
       {"none", "turns", "mirror,rotate", "light:0.2", "turns,rotate,light:0.3,blur:1.5,noise:0.01",
        "colour:0.1,erase:0.5", "alternate,shift:3", "contrast:0.7,degrade:1"}) {
    CHECK(to_text(parse_augmentation(text)) == text);
  }
  CHECK(to_text(parse_augmentation(" noise , turns,blur")) == "turns,blur:1,noise:0.05");
}

TEST_CASE("unknown augmentations are refused by name") {
  for (const auto& [text, part] :
       {std::pair{"flips", "\"flips\" is not an augmentation"},
        {"light:0", "light:0: the strength must be above 0 and at most 1"},
        {"blur:x", "blur:x: the strength must be"},
        {"shift:1.5", "a whole number of pixels"},
        {"alternate,turns", "do not go with alternate"},
        {"turns,none", "\"none\" is not an augmentation"},
        {"", "\"\" is not an augmentation"}}) {
    const Error error = error_of([text = text] { parse_augmentation(text); });
    CHECK(error.code() == Errc::usage);
    CHECK(std::string(error.what()).find(part) != std::string::npos);
  }
}

TEST_CASE("turns are all eight symmetries, a mirror is one of two") {
  std::set<std::uint8_t> turns, mirrors;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    turns.insert(drawn_symmetry({.turns = true}, seed));
    mirrors.insert(drawn_symmetry({.mirror = true}, seed));
    CHECK(drawn_symmetry({}, seed) == 0);
  }
  CHECK(turns.size() == 8);
  CHECK(mirrors == std::set<std::uint8_t>{0, kMirrorX});
}

TEST_CASE("changed pixels are a function of the seed") {
  const Image image = noise_image(24, 24, 3, 1);
  const Augmentation all{.light = 0.3, .blur = 1, .noise = 0.1};
  CHECK(changed(image, all, 5).packed() == changed(image, all, 5).packed());
  CHECK(changed(image, all, 5).packed() != changed(image, all, 6).packed());
  CHECK(changed(image, {.turns = true, .rotate = true}, 5).packed() == image.packed());
}

TEST_CASE("light changes a grey level by at most its strength") {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const Image image = changed(grey_square(200), {.light = 0.2}, seed);
    CHECK(deviation_of(image) == 0);
    CHECK(std::abs(mean_of(image) - 200) <= 0.2 * 127.5 + 0.2 * 72.5 + 1);
  }
}

TEST_CASE("contrast often falls to a third or rises threefold, and keeps the order of levels") {
  Image image(2, 1, 1);
  image.row(0)[0] = 113;
  image.row(0)[1] = 143;
  int flat = 0, steep = 0;
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    const Image other = changed(image, {.contrast = 0.7}, seed);
    const int step = other.row(0)[1] - other.row(0)[0];
    REQUIRE(step >= 0);
    flat += step <= 10;
    steep += step >= 90;
  }
  // A factor of three lies 1.57 deviations from none, and is exceeded by 6 % on each side.
  CHECK(flat == Approx(60).margin(30));
  CHECK(steep == Approx(60).margin(30));
}

TEST_CASE("the contrast of 16 bits changes like an exposure, so black stays black") {
  Image image(3, 1, 1, 16);
  std::ranges::copy(std::array<std::uint16_t, 3>{0, 1000, 2000}, image.row16(0));
  std::set<int> levels;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    const Image other = changed(image, {.contrast = 0.7}, seed);
    CHECK(other.row16(0)[0] == 0);
    CHECK(other.row16(0)[2] == Approx(2 * other.row16(0)[1]).margin(1));
    levels.insert(other.row16(0)[1]);
  }
  CHECK(*levels.begin() < 500);
  CHECK(*levels.rbegin() > 2000);
}

TEST_CASE("a wide contrast keeps the ratio of two dyes") {
  Image image(1, 1, 3, 16);
  std::fill_n(image.row16(0), 3, std::uint16_t{2000});
  int distorted = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const Image other = changed(image, {.contrast = 0.7}, seed);
    const auto [low, high] = std::minmax(other.row16(0)[0], other.row16(0)[1]);
    distorted += high > 1.5 * low;
  }
  CHECK(distorted < 6);
}

TEST_CASE("degrade blurs a quarter of the fragments, and gives noise to a quarter") {
  const Image grainy = noise_image(32, 32, 1, 1);
  int blurred = 0, noisy = 0;
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    blurred += deviation_of(changed(grainy, {.degrade = 1}, seed)) < 0.9 * deviation_of(grainy);
    noisy += deviation_of(changed(grey_square(128), {.degrade = 1}, seed)) > 0;
  }
  CHECK(blurred == Approx(90).margin(35));
  CHECK(noisy == Approx(100).margin(35));
}

TEST_CASE("noise has mean 0 and a deviation of at most its strength") {
  double most = 0;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    const Image image = changed(grey_square(128), {.noise = 0.1}, seed);
    CHECK(std::abs(mean_of(image) - 128) < 2);
    most = std::max(most, deviation_of(image));
  }
  CHECK(most < 26.5);
  CHECK(most > 22);
}

TEST_CASE("colour changes each channel by a factor of its density, and never white") {
  Image image(2, 1, 3);
  std::fill_n(image.row(0), 3, std::uint8_t{255});
  std::fill_n(image.row(0) + 3, 3, std::uint8_t{127});  // half of the light: a density of ln 2
  const Image stained = changed(image, {.colour = 0.2}, 1);
  std::set<int> levels;
  for (int c = 0; c < 3; ++c) {
    CHECK(stained.row(0)[c] == 255);
    levels.insert(stained.row(0)[3 + c]);
  }
  CHECK(levels.size() == 3);
  CHECK(*levels.begin() >= std::floor(256 * std::pow(0.5, 1.2) - 1));
  CHECK(*levels.rbegin() <= std::ceil(256 * std::pow(0.5, 0.8) - 1));
  CHECK(changed(grey_square(127), {.colour = 0.2}, 1).packed() == grey_square(127).packed());
}

TEST_CASE("stain varies the densities as much as its strength says, and mixes the channels") {
  const auto density = [](std::uint8_t level) { return -std::log((level + 1) / 256.0); };
  Image image(2, 1, 3);
  std::fill_n(image.row(0), 6, std::uint8_t{127});
  image.row(0)[4] = 40;
  constexpr int kDraws = 1000;
  double sum = 0, squares = 0, mixed = 0;
  for (std::uint64_t seed = 0; seed < kDraws; ++seed) {
    const Image stained = changed(image, {.stain = 0.15}, seed);
    const double factor = density(stained.row(0)[0]) / density(127);
    sum += factor / kDraws;
    squares += factor * factor / kDraws;
    mixed += stained.row(0)[0] != stained.row(0)[3] ? 1 : 0;
  }
  CHECK(sum == Approx(1.02).margin(0.03));
  // The root of the squares of 0.2 (all), 0.15 (own), three times 0.05, and 0.04 / ln 2.
  CHECK(std::sqrt(squares - sum * sum) == Approx(0.275).margin(0.03));
  CHECK(mixed > 0.8 * kDraws);
  CHECK(changed(grey_square(127), {.stain = 0.15}, 1).packed() == grey_square(127).packed());
}

TEST_CASE("an erased rectangle covers 2 to 33 % of some fragments") {
  int erased = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const std::string pixels = changed(grey_square(0), {.erase = 0.5}, seed).packed();
    const auto grey =
        static_cast<double>(std::count(pixels.begin(), pixels.end(), static_cast<char>(128)));
    if (grey == 0) continue;
    ++erased;
    CHECK(grey >= 0.015 * 64 * 64);
    CHECK(grey <= 0.35 * 64 * 64);
  }
  CHECK(std::abs(erased - 100) < 30);
}

TEST_CASE("16-bit fragments are changed in proportion to their own contrast") {
  Image image(64, 64, 1, 16);  // two levels, 10 to either side of 2570
  for (std::int64_t y = 0; y < 64; ++y) {
    for (std::int64_t x = 0; x < 64; ++x)
      image.row16(y)[x] = static_cast<std::uint16_t>(x % 2 == 0 ? 2560 : 2580);
  }
  const auto [augmentation, least, most] =
      GENERATE(table<Augmentation, int, int>({{{.light = 0.2}, 2, 7}, {{.noise = 0.05}, 2, 9}}));
  int furthest = 0;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    const Image other = changed(image, augmentation, seed);
    for (std::int64_t x = 0; x < 64; ++x)
      furthest = std::max(furthest, std::abs(other.row16(0)[x] - image.row16(0)[x]));
  }
  CHECK(furthest >= least);
  CHECK(furthest <= most);
}

TEST_CASE("a blur keeps flat areas and smooths others") {
  CHECK(gaussian_blur(grey_square(77), 2).packed() == grey_square(77).packed());
  const Image noise = noise_image(64, 64, 1, 3);
  CHECK(gaussian_blur(noise, 0).packed() == noise.packed());
  CHECK(deviation_of(gaussian_blur(noise, 1.5)) < deviation_of(noise) / 3);
}

TEST_CASE("a shift fills the gap with the mirror image of its border") {
  const Image image = Image::from_packed("abcdefghijkl", 4, 3, 1);
  CHECK(shifted(image, 0, 0).packed() == "abcdefghijkl");
  CHECK(shifted(image, 2, 0).packed() == "cbabgfefkjij");
  CHECK(shifted(image, -1, 1).packed() == "fghgbcdcfghg");
  CHECK(shifted(image, 7, -4).packed() == "babcfefgjijk");
  CHECK(shifted(Image::from_packed("abcdefghijkl", 2, 1, 3, 16), 1, 1).packed() == "ghijklabcdef");
}

TEST_CASE("random shifts reach every place within their strength, and no other") {
  const Image image = noise_image(8, 8, 3, 1);
  std::set<std::string> wanted, found;
  for (int place = 0; place < 25; ++place)
    wanted.insert(shifted(image, place % 5 - 2, place / 5 - 2).packed());
  for (std::uint64_t seed = 0; seed < 300; ++seed)
    found.insert(changed(image, {.shift = 2}, seed).packed());
  CHECK(found == wanted);
}
