// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/version_in_memory.h"

#include <catch2/catch.hpp>

namespace frag::trainer {
namespace {

std::string version_with(float learned, float fixed) {
  return rounds::write_weights(
      {{.tensors = {{.name = "encoder", .kind = rounds::TensorKind::fixed, .shape = {3}},
                    {.name = "head", .shape = {2}}},
        .card = {},
        .report = {}},
       {{{fixed, 2, 3}, {}}, {{learned, 5}, {}}}});
}

}  // namespace

TEST_CASE("a version is renewed from its beginning only if the rest is the same") {
  VersionInMemory memory;
  CHECK(memory.changing_bytes() == 0);
  const std::string first = version_with(1, 1), next = version_with(7, 1),
                    other = version_with(8, 9);
  memory.get(0, [&] { return first; });
  const std::uint64_t bytes = memory.changing_bytes();
  CHECK(bytes == first.size() - 3 * sizeof(float));

  CHECK_FALSE(memory.renew(other.substr(0, bytes), xxh3_128_hex(other)));
  CHECK_FALSE(memory.renew("", xxh3_128_hex(next)));
  CHECK(memory.digest() == xxh3_128_hex(first));
  REQUIRE(memory.renew(next.substr(0, bytes), xxh3_128_hex(next)));
  const auto unread = [] { return std::string(); };
  CHECK(rounds::write_weights(memory.get(1, unread, xxh3_128_hex(next))) == next);
}

}  // namespace frag::trainer
