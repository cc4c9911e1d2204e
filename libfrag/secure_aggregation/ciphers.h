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

// Returns 32 cryptographically random bytes.
Key random_key();

std::string to_hex(const Key& key);
// Parses a key from exactly 64 hexadecimal digits, or throws Errc::bad_input.
Key key_from_hex(std::string_view text);

// Returns the X25519 public key of `secret`.
Key public_key_of(const Key& secret);
// Derives the seed that two sites share (X25519, BLAKE2b), each from its own secret and the peer's
// public key. Errc::bad_input for a weak public key, which would make the seed known to all.
Key agreed_seed(const Key& secret, const Key& peer, std::string_view context);
// Returns a BLAKE2b hash that identifies `seed` without revealing it.
Key commitment_of(const Key& seed);

// Encrypts and authenticates `text` for the public key `peer` (crypto_box). Returns hexadecimal.
std::string seal(std::string_view text, const Key& secret, const Key& peer);
// Decrypts the output of seal(); nullopt unless `peer` has sealed it for the owner of `secret`.
std::optional<std::string> unseal(std::string_view sealed, const Key& secret, const Key& peer);

// Ed25519: derive the public key of `seed`, sign a text, and verify. Signatures are hexadecimal.
Key identity_of(const Key& seed);
std::string signature_of(std::string_view text, const Key& seed);
bool is_signed(std::string_view text, std::string_view signature, const Key& identity);
// Returns 128 bits of the key's SHA-256, in groups of four hex digits, for people to compare.
std::string fingerprint_of(const Key& identity);

// Splits `secret` into `count` Shamir shares: any `threshold` of them give the secret, and fewer
// reveal nothing. 2 <= threshold <= count <= 255.
std::vector<Key> split_secret(const Key& secret, std::size_t count, std::size_t threshold);
// Rebuilds a secret from shares, keyed by their index in split_secret(). Too few give a wrong one.
Key join_shares(const std::map<std::size_t, Key>& shares);

// A pseudorandom mask: the ChaCha20 stream of `seed`, as little-endian 64-bit words.
struct Mask {
  Key seed{};
  bool subtracted = false;
};

// Adds or subtracts each mask modulo 2^64. `words` begin at its word `first`, a multiple of 8.
void apply_masks(std::span<const Mask> masks, std::uint64_t first, std::span<std::uint64_t> words);

}  // namespace frag::sums
