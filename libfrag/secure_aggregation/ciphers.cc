// SPDX-License-Identifier: Apache-2.0
#include "libfrag/secure_aggregation/ciphers.h"

#include <sodium.h>
extern "C" {
#include <libgfshare.h>
}

#include <algorithm>
#include <memory>
#include <numeric>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"

namespace frag::sums {
namespace {

using Bytes = std::vector<unsigned char>;
using Sharing = std::unique_ptr<gfshare_ctx, decltype(&gfshare_ctx_free)>;

// Also lets libsodium choose its fastest code for this processor.
void begin_ciphers() {
  static const bool begun = [] {
    gfshare_fill_rand = [](unsigned char* to, unsigned count) { randombytes_buf(to, count); };
    return sodium_init() >= 0;
  }();
  if (!begun) throw Error(Errc::io, "libsodium cannot start: the system gives no random numbers");
}

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string text_of_bytes(std::span<const unsigned char> bytes) {
  return {bytes.begin(), bytes.end()};
}

// Empty if the text is not hexadecimal.
Bytes bytes_from_hex(std::string_view text) {
  Bytes bytes(text.size() / 2 + 1);
  std::size_t count = 0;
  if (text.empty() || sodium_hex2bin(bytes.data(), bytes.size(), text.data(), text.size(), nullptr,
                                     &count, nullptr) != 0)
    count = 0;
  bytes.resize(count);
  return bytes;
}

Key hash_of(std::string_view text, const Key& key) {
  begin_ciphers();
  Key hash{};
  crypto_generichash(hash.data(), hash.size(), unsigned_bytes(text), text.size(), key.data(),
                     key.size());
  return hash;
}

[[noreturn]] void refuse_weak_key() {
  throw Error(Errc::bad_input, "a public key is not valid");
}

struct SigningKeys {
  explicit SigningKeys(const Key& seed) {
    begin_ciphers();
    crypto_sign_seed_keypair(identity.data(), secret.data(), seed.data());
  }

  Key identity{};
  std::array<unsigned char, crypto_sign_SECRETKEYBYTES> secret{};
};

Sharing checked_sharing(gfshare_ctx* context) {
  if (context == nullptr) throw Error(Errc::internal, "libgfshare refuses these shares");
  return {context, gfshare_ctx_free};
}

}  // namespace

Key random_key() {
  begin_ciphers();
  Key key{};
  randombytes_buf(key.data(), key.size());
  return key;
}

std::string to_hex(const Key& key) {
  return hex_of(text_of_bytes(key));
}

Key key_from_hex(std::string_view text) {
  const Bytes bytes = bytes_from_hex(text);
  Key key{};
  if (bytes.size() != key.size())
    throw Error(Errc::bad_input, "a key or a share must have 64 hexadecimal digits");
  std::ranges::copy(bytes, key.begin());
  return key;
}

Key public_key_of(const Key& secret) {
  begin_ciphers();
  Key key{};
  crypto_scalarmult_base(key.data(), secret.data());
  return key;
}

Key agreed_seed(const Key& secret, const Key& peer, std::string_view context) {
  const Key own = public_key_of(secret);
  Key point{};
  if (crypto_scalarmult(point.data(), secret.data(), peer.data()) != 0) refuse_weak_key();
  return hash_of(to_hex(std::min(own, peer)) + to_hex(std::max(own, peer)) + std::string(context),
                 point);
}

Key commitment_of(const Key& seed) {
  return hash_of("libfrag/commitment/1", seed);
}

std::string seal(std::string_view text, const Key& secret, const Key& peer) {
  begin_ciphers();
  Bytes box(crypto_box_NONCEBYTES + crypto_box_MACBYTES + text.size());
  randombytes_buf(box.data(), crypto_box_NONCEBYTES);
  if (crypto_box_easy(box.data() + crypto_box_NONCEBYTES, unsigned_bytes(text), text.size(),
                      box.data(), peer.data(), secret.data()) != 0)
    refuse_weak_key();
  return hex_of(text_of_bytes(box));
}

std::optional<std::string> unseal(std::string_view sealed, const Key& secret, const Key& peer) {
  begin_ciphers();
  const Bytes box = bytes_from_hex(sealed);
  if (box.size() <= crypto_box_NONCEBYTES + crypto_box_MACBYTES) return std::nullopt;
  Bytes text(box.size() - crypto_box_NONCEBYTES - crypto_box_MACBYTES);
  if (crypto_box_open_easy(text.data(), box.data() + crypto_box_NONCEBYTES,
                           box.size() - crypto_box_NONCEBYTES, box.data(), peer.data(),
                           secret.data()) != 0)
    return std::nullopt;
  return text_of_bytes(text);
}

Key identity_of(const Key& seed) {
  return SigningKeys(seed).identity;
}

std::string signature_of(std::string_view text, const Key& seed) {
  std::array<unsigned char, crypto_sign_BYTES> signature{};
  crypto_sign_detached(signature.data(), nullptr, unsigned_bytes(text), text.size(),
                       SigningKeys(seed).secret.data());
  return hex_of(text_of_bytes(signature));
}

bool is_signed(std::string_view text, std::string_view signature, const Key& identity) {
  begin_ciphers();
  const Bytes bytes = bytes_from_hex(signature);
  return bytes.size() == crypto_sign_BYTES &&
         crypto_sign_verify_detached(bytes.data(), unsigned_bytes(text), text.size(),
                                     identity.data()) == 0;
}

std::string fingerprint_of(const Key& identity) {
  const std::string digits = sha256_hex(text_of_bytes(identity));
  std::string text = digits.substr(0, 4);
  for (std::size_t at = 4; at < 32; at += 4) text += "-" + digits.substr(at, 4);
  return text;
}

// The share at place i is the polynomial's value at i + 1; its value at 0 is the secret.
std::vector<Key> split_secret(const Key& secret, std::size_t count, std::size_t threshold) {
  begin_ciphers();
  Bytes points(count);
  std::iota(points.begin(), points.end(), 1);
  const Sharing sharing =
      checked_sharing(gfshare_ctx_init_enc(points.data(), static_cast<unsigned>(count),
                                           static_cast<unsigned char>(threshold), sizeof(Key)));
  Key copy = secret;
  gfshare_ctx_enc_setsecret(sharing.get(), copy.data());
  std::vector<Key> shares(count);
  for (std::size_t i = 0; i < count; ++i)
    gfshare_ctx_enc_getshare(sharing.get(), static_cast<unsigned char>(i), shares[i].data());
  return shares;
}

Key join_shares(const std::map<std::size_t, Key>& shares) {
  begin_ciphers();
  Bytes points;
  for (const auto& [place, share] : shares) points.push_back(static_cast<unsigned char>(place + 1));
  const Sharing sharing = checked_sharing(
      gfshare_ctx_init_dec(points.data(), static_cast<unsigned>(points.size()), sizeof(Key)));
  unsigned char next = 0;
  for (const auto& [place, share] : shares) {
    Key copy = share;
    gfshare_ctx_dec_giveshare(sharing.get(), next++, copy.data());
  }
  Key secret{};
  gfshare_ctx_dec_extract(sharing.get(), secret.data());
  return secret;
}

void apply_masks(std::span<const Mask> masks, std::uint64_t first, std::span<std::uint64_t> words) {
  constexpr std::size_t kWordsPerBlock = 8;
  constexpr std::size_t kCachedWords = 1024;
  // Each seed makes one stream, so the nonce need not change.
  constexpr std::array<unsigned char, crypto_stream_chacha20_NONCEBYTES> kNonce{};
  static constexpr std::array<unsigned char, kCachedWords * sizeof(std::uint64_t)> kZeros{};
  begin_ciphers();
  std::array<std::uint64_t, kCachedWords> stream{};
  for (std::size_t done = 0; done < words.size(); done += kCachedWords) {
    const auto some = words.subspan(done, std::min(kCachedWords, words.size() - done));
    for (const Mask& mask : masks) {
      crypto_stream_chacha20_xor_ic(reinterpret_cast<unsigned char*>(stream.data()), kZeros.data(),
                                    some.size_bytes(), kNonce.data(),
                                    (first + done) / kWordsPerBlock, mask.seed.data());
      if (mask.subtracted) {
        for (std::size_t i = 0; i < some.size(); ++i) some[i] -= stream[i];
      } else {
        for (std::size_t i = 0; i < some.size(); ++i) some[i] += stream[i];
      }
    }
  }
}

}  // namespace frag::sums
