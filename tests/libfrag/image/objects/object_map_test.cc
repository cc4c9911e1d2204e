// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/object_map.h"

#include <catch2/catch.hpp>

#include "frag/error.h"
#include "libfrag/image/objects/object_depths.h"
#include "tests/libfrag/image/objects/drawn_objects.h"

using namespace frag;

TEST_CASE("objects keep their numbers in a file, and a damaged one is refused", "[objects]") {
  const ObjectMap map(9, 3, {{2, 1, 4, 70000}, {0, 0, 2, 5}, {0, 6, 9, 5}},
                      ObjectMap::Numbers::of_keys);
  const ObjectMap read = ObjectMap::from_bytes(map.bytes(), 9, 3);
  CHECK(read.numbers_in({0, 0, 9, 1}) == std::vector<std::uint32_t>{5, 5, 0, 0, 0, 0, 5, 5, 5});
  CHECK(read.numbers_in({3, 2, 2, 1}) == std::vector<std::uint32_t>{70000, 0});
  CHECK(read.objects().size() == 2);
  CHECK(read.pieces().objects().size() == 3);
  CHECK_THROWS_AS(ObjectMap::from_bytes(map.bytes(), 8, 3), Error);
  CHECK_THROWS_AS(ObjectMap::from_bytes(map.bytes(), 9, 2), Error);
  CHECK_THROWS_AS(ObjectMap::from_bytes(map.bytes().substr(1), 9, 3), Error);
}

TEST_CASE("an object has the class of most of its pixels", "[objects]") {
  ObjectMap map(6, 1, {{0, 0, 3, 1}, {0, 3, 6, 2}}, ObjectMap::Numbers::of_keys);
  LabelImage classes(6, 1);
  classes.add_row(0, std::array<std::uint8_t, 6>{2, 1, 2, 1, kUnlabelled, kUnlabelled}.data());
  map.classify(classes);
  CHECK(map.objects()[0].class_number == 2);
  CHECK(map.objects()[1].class_number == kUnlabelled);
}

TEST_CASE("the depth of each object runs from its border to its centre, across tiles",
          "[objects]") {
  const ObjectMap objects = test::discs_in(600, 100, {{512, 50, 40}, {20, 20, 8}, {0, 70, 20}});
  const Image codes = with_depths(test::classes_of(objects), objects).part({0, 0, 600, 100});
  const auto depth_at = [&](std::int64_t x, std::int64_t y) {
    return codes.row(y)[x] - kDepthCodes;
  };
  CHECK(codes.row(50)[300] == 0);
  CHECK(depth_at(512, 50) == kDepthCodes - 1);
  CHECK(depth_at(20, 20) == kDepthCodes - 1);
  CHECK(depth_at(0, 70) == kDepthCodes - 1);  // the edge of the image is no border
  CHECK(depth_at(473, 50) == 0);
  CHECK(depth_at(488, 50) == 6);
  CHECK(depth_at(536, 50) == 6);
}
