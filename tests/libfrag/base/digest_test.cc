// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/digest.h"

#include <catch2/catch.hpp>

#include "libfrag/base/signature.h"

using namespace frag;

TEST_CASE("SHA-256 of the string abc matches FIPS 180-4") {
  CHECK(sha256_hex("abc") == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}

TEST_CASE("incremental SHA-256 equals one-shot SHA-256") {
  Sha256 sha;
  sha.update("a");
  sha.update("");
  sha.update("bc");
  CHECK(sha.hex() == sha256_hex("abc"));
}

TEST_CASE("sha256_word is the first eight bytes of the digest, little-endian") {
  CHECK(sha256_word("abc") == 0xeacf018fbf1678baULL);
}

TEST_CASE("XXH3-128 of an empty input matches the published value") {
  CHECK(xxh3_128_hex("") == "99aa06d3014798d86001c324468d497f");
}

TEST_CASE("incremental XXH3-128 equals one-shot XXH3-128") {
  Xxh3 hash;
  hash.update("frag");
  hash.update("ment");
  CHECK(hash.hex() == xxh3_128_hex("fragment"));
}

TEST_CASE("HMAC-SHA-256 gives the value of RFC 4231") {
  CHECK(hmac_sha256_hex("Jefe", "what do ya want for nothing?") ==
        "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
}
