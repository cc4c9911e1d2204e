// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/watershed.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "libfrag/base/random.h"
#include "libfrag/image/objects/connected_regions.h"
#include "tests/libfrag/image/objects/drawn_objects.h"

using namespace frag;

namespace {

constexpr PerLabel<bool> kSecondClass{false, true};

// One row of depths, whose pixels are all of the class 1.
std::vector<std::uint32_t> separated_row(const std::vector<std::uint8_t>& depths, double least,
                                         double prominence) {
  const std::int64_t width = std::ssize(depths);
  LabelImage relief(width, 1);
  relief.add_row(0, depths.data());
  return separate_objects(LabelImage::filled(width, 1, 1),
                          {kSecondClass, &relief, least, prominence})
      .objects.numbers_in({0, 0, width, 1});
}

}  // namespace

TEST_CASE("discs that touch are separated by their shape, in squares of any size", "[objects]") {
  const std::vector<test::Disc> discs = test::crowded_discs(600, 200);
  const LabelImage map = test::classes_of(test::discs_in(600, 200, discs));
  REQUIRE(connected_regions(map, 1).regions.size() < discs.size());
  const SeparatedObjects whole = separate_objects(map, {kSecondClass});
  CHECK(whole.objects.objects().size() == discs.size());
  for (const std::int64_t edge : {37, 128}) {
    const SeparatedObjects parts =
        separate_objects(map, {.classes = kSecondClass, .edge = edge, .first_margin = 48});
    CHECK(parts.cut.empty());
    CHECK(parts.objects.runs() == whole.objects.runs());
  }
}

TEST_CASE("a summit needs its height and its prominence", "[objects]") {
  using Row = std::vector<std::uint32_t>;
  const std::vector<std::uint8_t> depths{90, 60, 40, 39, 45, 55, 20};
  CHECK(separated_row(depths, 0.4, 0.15) == Row{1, 1, 1, 2, 2, 2, 2});
  CHECK(separated_row(depths, 0.4, 0.17) == Row(7, 1));
  CHECK(separated_row(depths, 0.56, 0.15) == Row(7, 1));
  CHECK(separated_row(depths, 0.91, 0.15) == Row(7, 0));
}

TEST_CASE("a narrow ridge that runs diagonally is one object", "[objects]") {
  constexpr std::int64_t kEdge = 12;
  LabelImage depths(kEdge, kEdge);
  for (std::int64_t y = 0; y < kEdge; ++y) {
    std::vector<std::uint8_t> row(kEdge, 30);
    row[y] = 90;
    depths.add_row(y, row.data());
  }
  const LabelImage map = LabelImage::filled(kEdge, kEdge, 1);
  CHECK(separate_objects(map, {kSecondClass, &depths, 0.4, 0.15}).objects.objects().size() == 1);
}

TEST_CASE("the margin grows for a large object, and one beyond the last is reported", "[objects]") {
  const ObjectMap large = test::discs_in(300, 200, {{150, 100, 70}});
  Separation how{.classes = kSecondClass, .edge = 32, .first_margin = 8, .last_margin = 256};
  const SeparatedObjects whole = separate_objects(test::classes_of(large), how);
  CHECK(whole.cut.empty());
  CHECK(whole.objects.runs() == large.runs());
  how.first_margin = how.last_margin = 8;
  CHECK_FALSE(separate_objects(test::classes_of(large), how).cut.empty());
}

TEST_CASE("the summits of a rough relief are those of a plain search", "[objects]") {
  constexpr std::int64_t kEdge = 24;
  SplitMix64 random(GENERATE(1U, 2U, 3U));
  const int prominence = GENERATE(1, 3, 6);
  std::vector<std::uint8_t> heights(kEdge * kEdge);
  LabelImage depths(kEdge, kEdge);
  for (std::uint8_t& one : heights) one = static_cast<std::uint8_t>(random.below(9));
  for (std::int64_t y = 0; y < kEdge; ++y) depths.add_row(y, &heights[y * kEdge]);
  const auto is_summit = [&](std::int64_t peak) {
    std::vector reached{peak};
    for (std::size_t i = 0; i < reached.size(); ++i) {
      for (std::int64_t next = 0; next < kEdge * kEdge; ++next) {
        if (std::abs(next / kEdge - reached[i] / kEdge) > 1 ||
            std::abs(next % kEdge - reached[i] % kEdge) > 1 ||
            heights[next] <= heights[peak] - prominence || std::ranges::contains(reached, next))
          continue;
        if (std::pair(heights[next], peak) > std::pair(heights[peak], next)) return false;
        reached.push_back(next);
      }
    }
    return true;
  };
  const ObjectMap found = separate_objects(LabelImage::filled(kEdge, kEdge, 1),
                                           {kSecondClass, &depths, 0, prominence / 100.0})
                              .objects;
  const std::vector<std::uint32_t> numbers = found.numbers_in({0, 0, kEdge, kEdge});
  std::multiset<std::uint32_t> of_summits;
  for (std::int64_t pixel = 0; pixel < kEdge * kEdge; ++pixel) {
    if (is_summit(pixel)) of_summits.insert(numbers[pixel]);
  }
  CHECK(of_summits.size() == found.objects().size());
  for (const MapObject& one : found.objects()) CHECK(of_summits.count(one.number) == 1);
}
