// SPDX-License-Identifier: Apache-2.0
//
// The key "sources" of a model card: training sources as programs of 0.2.0 write and read them, by
// the digests of their pixels. seen_sources.h has the complete record.
//
// Of more than kMost sources it keeps those with the smallest digests: a random choice that is the
// same in every dataset, so a later dataset with the same sources is checked on these. A value.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

class TrainingSources {
 public:
  static constexpr std::size_t kMost = 1000;

  // None are known.
  TrainingSources() = default;
  // `pixels` are digests as in Source::pixels.
  explicit TrainingSources(const std::vector<std::string>& pixels);

  // Adds those of an earlier training.
  void add(const TrainingSources& earlier);

  bool known() const { return count_ > 0; }
  bool complete() const { return count_ == digests_.size(); }
  // The first 12 digits of each.
  const std::vector<std::string>& digests() const { return digests_; }

  // {"count": 2, "digests": "0f3a...9c11..."}: the first 12 digits of each digest, ascending.
  Json json() const;
  // Errc::bad_input begins with `what`.
  static TrainingSources from_json(const Json& json, const std::string& what);

  bool operator==(const TrainingSources&) const = default;

 private:
  std::uint64_t count_ = 0;           // of all sources with different pixels
  std::vector<std::string> digests_;  // shortened, ascending
};

}  // namespace frag::trainer
