// SPDX-License-Identifier: Apache-2.0
//
// Holds the weights of one version in memory until another version is requested.
//
// Belongs to one thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libfrag/base/digest.h"
#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

class VersionInMemory {
 public:
  // The weights, valid until the next call. Calls `read()` for the file's bytes unless the last
  // call had weights with this `digest` or, without one, was for this version.
  template <class Read>
  const rounds::ModelWeights& get(std::int64_t version, const Read& read,
                                  const std::string& digest = {}) {
    if (version_ == kNone || (digest.empty() ? version_ != version : digest != digest_)) {
      version_ = kNone;  // in case reading fails
      std::string file = read();
      digest_ = xxh3_128_hex(file);
      header_ = file.substr(0, rounds::header_bytes(file));
      weights_ = rounds::read_weights(rounds::parse_weights(std::move(file)));
    }
    version_ = version;
    return weights_;
  }

  // The number of bytes before the fixed tensors, with which its file ends; 0 if it has none.
  std::uint64_t changing_bytes() const;
  // Becomes the version whose file has `beginning` in place of those bytes, if that file has this
  // digest. Returns whether it has.
  bool renew(std::string beginning, const std::string& digest);

  // Applies steps of `step_bytes` each (libfrag/weights/few_bits.h). Returns whether its file then
  // has this digest; otherwise it holds no version any more.
  bool advance(std::string_view steps, std::uint64_t step_bytes, const std::string& digest);

  // nullopt if it holds none.
  std::optional<std::int64_t> version() const {
    return version_ == kNone ? std::nullopt : std::optional(version_);
  }
  std::uint64_t file_bytes() const { return weights_.layout.file_bytes; }

  // XXH3-128 of their file.
  const std::string& digest() const { return digest_; }

 private:
  static constexpr std::int64_t kNone = -1;

  std::int64_t version_ = kNone;
  rounds::ModelWeights weights_;
  std::string header_, digest_;
};

}  // namespace frag::trainer
