// SPDX-License-Identifier: Apache-2.0
//
// Holds the weights of one version in memory until another version is requested.
//
// Belongs to one thread.
#pragma once

#include <cstdint>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

class VersionInMemory {
 public:
  // The weights, valid until the next call. Calls `read()` for the file's bytes if the last call
  // was for another version.
  template <class Read>
  const rounds::ModelWeights& get(std::int64_t version, const Read& read) {
    if (version_ != version) {
      version_ = kNone;  // in case reading fails
      weights_ = rounds::read_weights(rounds::parse_weights(read()));
      version_ = version;
    }
    return weights_;
  }

 private:
  static constexpr std::int64_t kNone = -1;

  std::int64_t version_ = kNone;
  rounds::ModelWeights weights_;
};

}  // namespace frag::trainer
