// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/neighbours.h"

#include <catch2/catch.hpp>

using namespace frag;

namespace {

SourceFile file_at(std::uint64_t offset, std::uint32_t shard = 0) {
  return {"", shard, offset, 10, ""};
}

// Each file's source is its offset.
Neighbours files_at(const std::vector<std::uint32_t>& offsets) {
  Neighbours files;
  for (const std::uint32_t offset : offsets) files.add(file_at(offset), offset);
  return files;
}

using SourceNumbers = std::vector<std::uint32_t>;

}  // namespace

TEST_CASE("neighbours end at a gap and at the end of their shard, and are taken once") {
  Neighbours files = files_at({0, 16, 31, 41, 56});
  files.add(file_at(66, 1), 99);
  CHECK(files.take_around(file_at(31), {5, 1000}) == SourceNumbers{41, 56, 16});
  CHECK(files.take_first() == 0U);
  CHECK(files.take_first() == 99U);
  CHECK_FALSE(files.take_first());
}

TEST_CASE("neighbours fit one request and do not overlap") {
  CHECK(files_at({0, 10, 20, 30, 40}).take_around(file_at(30), {5, 30}) == SourceNumbers{40, 20});
  CHECK(files_at({25, 35}).take_around(file_at(30), {5, 100}).empty());
}
