// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/region_sizes.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <functional>
#include <numbers>

#include "libfrag/base/random.h"
#include "libfrag/image/objects/connected_regions.h"
#include "trainer/evaluation/verdict/size_verdict.h"

namespace frag::trainer {
namespace {

// Of the class 1. A round field has unlabelled corners.
RegionSizes sizes_in_field(int edge, const std::function<bool(double, double)>& is_object,
                           bool is_round = false) {
  LabelImage map(edge, edge);
  for (int y = 0; y < edge; ++y) {
    std::vector<std::uint8_t> row;
    for (int x = 0; x < edge; ++x) {
      const bool is_outside = is_round && std::hypot(2 * x + 1 - edge, 2 * y + 1 - edge) > edge;
      row.push_back(is_outside ? kUnlabelled : is_object(x + 0.5, y + 0.5) ? 1 : 0);
    }
    map.add_row(y, row.data());
  }
  return {connected_regions(map, kLeastRegionArea), 1,
          static_cast<double>(map.areas()[0] + map.areas()[1])};
}

TEST_CASE("discs that the edge cuts bias neither the number nor the sizes") {
  constexpr int kCell = 50, kCells = 100;
  const bool is_round = GENERATE(false, true);
  SplitMix64 random(1);
  std::vector<std::array<double, 3>> discs(std::size_t{kCells} * kCells);  // one in each cell
  double areas = 0, widths = 0;
  for (auto& [diameter, x, y] : discs) {
    widths += diameter = 8 + 36 * random.uniform();
    areas += std::numbers::pi * diameter * diameter / 4;
    for (double* place : {&x, &y})
      *place = kCell / 2.0 + (random.uniform() - 0.5) * (kCell - 3 - diameter);
  }
  // Their edges fall on all places within the cells.
  const int edge = is_round ? 499 : 161;
  RegionSizes all;
  for (int top = 0; top + edge < kCell * kCells; top += edge) {
    for (int left = 0; left + edge < kCell * kCells; left += edge) {
      all.add(sizes_in_field(
          edge,
          [&](double x, double y) {
            const int column = static_cast<int>(x += left) / kCell,
                      row = static_cast<int>(y += top) / kCell;
            const auto& [diameter, own_x, own_y] = discs.begin()[row * kCells + column];
            x -= column * kCell + own_x;
            y -= row * kCell + own_y;
            return 4 * (x * x + y * y) < diameter * diameter;
          },
          is_round));
    }
  }
  std::ranges::sort(discs);
  const auto found = all.measures();
  CHECK(all.regions() < 7500);
  CHECK(found[kNumberMeasure] * kCell * kCell == Approx(1).epsilon(is_round ? 0.05 : 0.03));
  CHECK(found[kMedianMeasure] == Approx(discs[discs.size() / 2][0]).epsilon(0.03));
  CHECK(found[kInterceptMeasure] == Approx(areas / widths).epsilon(0.03));
}

TEST_CASE("the chords of lamellae and ellipses do not change as the specimen turns") {
  const bool are_lamellae = GENERATE(true, false);
  const double width = GENERATE(4.0, 12.0);
  std::vector<double> found;
  for (int degrees = 0; degrees < 180; degrees += 15) {
    const double c = std::cos(degrees * std::numbers::pi / 180),
                 s = std::sin(degrees * std::numbers::pi / 180);
    found.push_back(sizes_in_field(480, [&](double x, double y) {
                      if (are_lamellae) return std::fmod(x * c + y * s + 1000.3, 3 * width) < width;
                      x = std::fmod(x, 80.17) -
                          40;  // so their centres fall on all places within a pixel
                      y = std::fmod(y, 80.17) - 40;
                      return std::hypot((x * c + y * s) / 5, y * c - x * s) < width / 2;
                    }).measures()[kInterceptMeasure]);
  }
  CHECK(std::ranges::max(found) / std::ranges::min(found) <= 1.05);
  // Cauchy's formula; an ellipse with the half axes 5 and 1 has a perimeter of 21.01.
  CHECK(found[1] ==
        Approx(std::numbers::pi * width / 2 * (are_lamellae ? 1 : 5 * std::numbers::pi / 21.01))
            .epsilon(0.04));
}

TEST_CASE("each size has its own verdict, and objects that touch are doubtful") {
  const auto pairs = [](double radius) {
    return sizes_in_field(600, [radius](double x, double y) {
      return std::hypot(std::abs(std::fmod(x, 100) - 50) - 20, std::fmod(y, 60) - 30) < radius;
    });
  };
  const RegionSizes small = pairs(15), apart = pairs(19), touching = pairs(20), none = pairs(0);
  const auto grade = [](const RegionSizes& masks, const RegionSizes& maps, std::size_t measure) {
    return size_verdict_from_json(to_json(judge_sizes(masks, maps, true)), "").grade(measure);
  };
  CHECK(grade(apart, small, kNumberMeasure) == "good");
  CHECK(grade(apart, small, kMedianMeasure) == "off");
  CHECK(grade(apart, touching, kNumberMeasure) == "off");
  CHECK(grade(apart, none, kMedianMeasure) == "off");
  CHECK(grade(touching, touching, kNumberMeasure) == "doubtful");
  CHECK(grade(none, apart, kNumberMeasure) == "untested");
  CHECK(pairs(35).is_continuous());
}

}  // namespace
}  // namespace frag::trainer
