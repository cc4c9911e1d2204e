// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/provenance/key_set.h"

#include <catch2/catch.hpp>
#include <map>

#include "libfrag/base/random.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

std::vector<std::uint64_t> random_keys(std::uint64_t first, std::size_t count) {
  std::vector<std::uint64_t> keys(count);
  for (std::uint64_t& key : keys) key = mix64(++first);
  return keys;
}

std::map<Answer, std::size_t> answers_of(const KeySet& set,
                                         const std::vector<std::uint64_t>& keys) {
  std::map<Answer, std::size_t> counts;
  for (const std::uint64_t key : keys) ++counts[set.contains(key)];
  return counts;
}

}  // namespace

TEST_CASE("a set of keys finds all of its own and no others, in under 5 letters each") {
  const std::size_t count = GENERATE(0, 1, 1001, 50'000);
  const KeySet made(random_keys(0, count));
  const KeySet set = KeySet::from_json(made.json(), "test");
  CHECK(set == made);
  CHECK(set.json().dump().size() < 5 * count + 40);
  CHECK(answers_of(set, random_keys(0, count))[Answer::yes] == count);
  CHECK(answers_of(set, random_keys(count, 10'000))[Answer::no] == 10'000);
}

TEST_CASE("a set of keys that exceeds its space misses none, but is not sure") {
  const KeySet set(random_keys(0, 10'000), 20'000);
  CHECK(set.json()["code"].get<std::string>().size() <= 20'000);
  CHECK(answers_of(set, random_keys(0, 10'000))[Answer::cannot_tell] == 10'000);
  CHECK(answers_of(set, random_keys(10'000, 1000))[Answer::no] > 990);
}

TEST_CASE("a damaged set of keys is refused") {
  Json json = KeySet(random_keys(0, 10)).json();
  json["count"] = 11;
  CHECK(test::error_of([&] { KeySet::from_json(json, "test"); }).code() == Errc::bad_input);
}
