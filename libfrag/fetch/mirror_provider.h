// SPDX-License-Identifier: Apache-2.0
//
// Fetches a sample's fragments from mirrors, rendered by fragd or read from packed shards.
#pragma once

#include <vector>

#include "libfrag/fetch/cross_check.h"
#include "libfrag/fetch/mirrors.h"
#include "libfrag/fetch/provider.h"
#include "libfrag/fetch/shard_set.h"
#include "libfrag/fetch/wanted_sample.h"

namespace frag {

// Makes two connections per mirror, so that one answer is on its way while the other is read, and
// four to a single one, because lost packets slow each connection down. All arguments must outlive
// the connections. A mirror that offers neither rendering nor shards is refused when first asked.
// Fragments rendered by fragd are compared by `cross_check`.
std::vector<Connection> connections_to(const Mirrors& mirrors, ShardSets& shards,
                                       const WantedSample& wanted, CrossCheck& cross_check);

}  // namespace frag
