// SPDX-License-Identifier: Apache-2.0
//
// The cryptography of secure sums, all of it from libsodium and libgfshare. Any thread.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace frag::sums {

// A secret, a public key, a seed, or a share of one.
using Key = std::array<unsigned char, 32>;

// From the system's randomness.
Key random_key();

std::string to_hex(const Key& key);
// Errc::bad_input unless it has 64 hexadecimal digits.
Key key_from_hex(std::string_view text);

// X25519.
Key public_key_of(const Key& secret);
// The seed that both ends of a pair compute, each from its own secret and the other's public key.
// Errc::bad_input for a public key that would make it known to all.
Key agreed_seed(const Key& secret, const Key& peer, std::string_view context);
// Identifies a seed without telling it (BLAKE2b).
Key commitment_of(const Key& seed);

// Encrypts for one peer (crypto_box), in hexadecimal.
std::string seal(std::string_view text, const Key& secret, const Key& peer);
// Absent unless that peer has sealed it for this secret.
std::optional<std::string> unseal(std::string_view sealed, const Key& secret, const Key& peer);

// Ed25519; signatures are hexadecimal.
Key identity_of(const Key& seed);
std::string signature_of(std::string_view text, const Key& seed);
bool is_signed(std::string_view text, std::string_view signature, const Key& identity);
// 128 bits for people to compare, in groups of four digits.
std::string fingerprint_of(const Key& identity);

// Shamir's shares: any `threshold` of them give the secret, and fewer tell nothing. 2 <= threshold
// <= count <= 255.
std::vector<Key> split_secret(const Key& secret, std::size_t count, std::size_t threshold);
// `shares` by their place in what split_secret() returned. Too few give a wrong secret.
Key join_shares(const std::map<std::size_t, Key>& shares);

// The stream of ChaCha20 for a seed, as little-endian words.
struct Mask {
  Key seed{};
  bool subtracted = false;
};

// Adds the masks modulo 2^64 to `words`, which begin at word `first`, a multiple of 8.
void apply_masks(std::span<const Mask> masks, std::uint64_t first, std::span<std::uint64_t> words);

}  // namespace frag::sums
