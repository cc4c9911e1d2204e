// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/split/united_groups.h"

#include <catch2/catch.hpp>

using namespace frag;

TEST_CASE("pairs unite whole groups, which take the name of the first source") {
  const std::vector<std::string> groups = {"a", "b", "b", "c", "d", "e"};
  CHECK(unite_groups(groups, {}) == groups);
  const std::vector<SourcePair> pairs = {{0, 2}, {5, 4}};
  CHECK(unite_groups(groups, pairs) == std::vector<std::string>{"a", "a", "a", "c", "d", "d"});
}

TEST_CASE("a chain of pairs is one group, in whatever order its pairs come") {
  const std::vector<std::string> groups = {"a", "b", "c", "d", "e"};
  const std::vector<SourcePair> pairs = {{3, 4}, {1, 2}, {2, 4}};
  CHECK(unite_groups(groups, pairs) == std::vector<std::string>{"a", "b", "b", "b", "b"});
}
