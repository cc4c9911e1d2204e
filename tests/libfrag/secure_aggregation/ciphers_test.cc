// SPDX-License-Identifier: Apache-2.0
#include "libfrag/secure_aggregation/ciphers.h"

#include <bit>
#include <catch2/catch.hpp>
#include <set>

#include "libfrag/base/error.h"

namespace frag::sums {

TEST_CASE("any three of five shares give the secret, and no two do") {
  const Key secret = random_key();
  const std::vector<Key> shares = split_secret(secret, 5, 3);
  for (unsigned chosen = 1; chosen < 32; ++chosen) {
    std::map<std::size_t, Key> some;
    for (std::size_t i = 0; i < 5; ++i) {
      if ((chosen >> i & 1U) != 0) some[i] = shares[i];
    }
    CHECK((join_shares(some) == secret) == (std::popcount(chosen) >= 3));
  }
  CHECK(split_secret(secret, 5, 3) != shares);
}

TEST_CASE("a mask is the stream of ChaCha20, wherever a block begins") {
  std::vector<std::uint64_t> whole(3000), rest(3000 - 1032);
  const std::vector<Mask> zero_key{{}};
  apply_masks(zero_key, 0, whole);
  CHECK(whole[0] == 0x903df1a0ade0b876);  // RFC 8439, A.1
  CHECK(whole[8] == 0x7a385155bee7079f);
  apply_masks(zero_key, 1032, rest);
  CHECK(rest == std::vector(whole.begin() + 1032, whole.end()));
  apply_masks(std::vector<Mask>{{.subtracted = true}}, 0, whole);
  CHECK(whole == std::vector<std::uint64_t>(3000));
}

TEST_CASE("every byte of a seed changes its mask") {
  std::set<std::uint64_t> words;
  for (std::size_t i = 0; i < sizeof(Key); ++i) {
    std::vector<Mask> masks(1);
    masks[0].seed[i] = 1;
    std::uint64_t word = 0;
    apply_masks(masks, 0, {&word, 1});
    words.insert(word);
  }
  CHECK(words.size() == sizeof(Key));
}

TEST_CASE("only the two ends of a pair have its seed and its messages") {
  const Key one = random_key(), other = random_key(), third = random_key();
  const Key seed = agreed_seed(one, public_key_of(other), "a");
  CHECK(seed == agreed_seed(other, public_key_of(one), "a"));
  CHECK(seed != agreed_seed(other, public_key_of(one), "b"));
  CHECK(seed != agreed_seed(third, public_key_of(one), "a"));
  CHECK_THROWS_AS(agreed_seed(one, Key{}, "a"), Error);

  const std::string sealed = seal("shares", one, public_key_of(other));
  CHECK(unseal(sealed, other, public_key_of(one)).value_or("") == "shares");
  CHECK(!unseal(sealed, third, public_key_of(one)));
  CHECK(!unseal(sealed.substr(2), other, public_key_of(one)));
}

}  // namespace frag::sums
