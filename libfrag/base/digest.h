// SPDX-License-Identifier: Apache-2.0
//
// Digests: SHA-256 for trust, XXH3-128 to detect errors in transport, storage and decoding.
//
// All functions are pure and thread-safe; a Sha256 or Xxh3 object belongs to one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace frag {

class FileReader;

// Incremental SHA-256.
class Sha256 {
 public:
  Sha256();
  ~Sha256();
  Sha256(Sha256&&) noexcept;
  Sha256& operator=(Sha256&&) noexcept;

  void update(std::string_view bytes);
  // With `count` bytes of a file from `offset`. Errc::bad_input if it ends earlier.
  void update(const FileReader& file, std::uint64_t offset, std::uint64_t count);
  // 64 lower-case hexadecimal digits. Call it once; the object cannot be used afterwards.
  std::string hex();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Two lower-case hexadecimal digits per byte.
std::string hex_of(std::string_view bytes);

// SHA-256 of `bytes`: 64 lower-case hexadecimal digits.
std::string sha256_hex(std::string_view bytes);

// SHA-256 of `count` bytes of a file from `offset`, read in blocks.
std::string sha256_of(const FileReader& file, std::uint64_t offset, std::uint64_t count);

// The id that git gives a file with these bytes: 40 lower-case hexadecimal digits.
std::string git_id_of(std::string_view bytes);

// The first eight bytes of SHA-256 of `text`, little-endian. Every key of the sampling algorithm is
// made this way.
std::uint64_t sha256_word(std::string_view text);

// XXH3, 128 bits, seed 0, canonical (big-endian) form: 32 lower-case hexadecimal digits.
std::string xxh3_128_hex(std::string_view bytes);

// Incremental XXH3-128.
class Xxh3 {
 public:
  Xxh3();
  ~Xxh3();
  Xxh3(Xxh3&&) noexcept;
  Xxh3& operator=(Xxh3&&) noexcept;

  void update(std::string_view bytes);
  std::string hex() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// `count` random bytes from the system, in hexadecimal: for tokens and ids, never for sampling.
std::string random_hex(std::size_t count);

}  // namespace frag
