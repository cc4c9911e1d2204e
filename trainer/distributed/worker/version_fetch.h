// SPDX-License-Identifier: Apache-2.0
//
// Updates a worker's weights to the version of a lease with as few bytes as it can. It tries, in
// order: the steps since the version that it holds; the bytes before the fixed tensors; the whole
// file without the cached public tensors. The lease's digest verifies each way. One thread.
#pragma once

#include <cstdint>
#include <string>

#include "trainer/distributed/client/aggregator_link.h"
#include "trainer/distributed/client/heartbeat.h"
#include "trainer/distributed/worker/version_in_memory.h"

namespace frag::trainer {

struct WantedVersion {
  std::int64_t job = 0, version = 0;
  bool is_first = false;  // the version is its job's first weights
  std::string digest;
  rounds::Travel travel;
  // Whether the download continues after its round has closed. In a training, a worker on a slow
  // link would otherwise never catch up, although later versions cost it far less.
  bool outlasts_lease = false;
};

class VersionFetch {
 public:
  // `link` must outlive this object.
  explicit VersionFetch(AggregatorLink& link) : link_(link) {}

  // Fetches the `wanted` weights, valid until the next call, and reports trouble to `heartbeat`.
  // Throws GivenUp if the lease is over or the version is gone; errors as check_digest().
  const rounds::ModelWeights& get(const WantedVersion& wanted, const Heartbeat& heartbeat);
  // The digest of the file of the weights that get() last returned.
  const std::string& digest() const { return held_.digest(); }

 private:
  void catch_up(const WantedVersion& wanted, const Heartbeat& heartbeat);
  std::string fetch_whole(const WantedVersion& wanted, const Heartbeat& heartbeat);
  void fill(const WantedVersion& wanted, const Heartbeat& heartbeat, ArrivingFile& file,
            std::optional<std::int64_t> since = {});
  template <class Ask>
  auto persist(const WantedVersion& wanted, const Heartbeat& heartbeat, const Ask& ask);

  AggregatorLink& link_;
  VersionInMemory held_;
  std::int64_t job_ = 0;  // of the version that it holds
};

}  // namespace frag::trainer
