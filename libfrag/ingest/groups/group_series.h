// SPDX-License-Identifier: Apache-2.0
//
// Specimens that only a counter or a time in the names reveals: their images follow each other.
// Pure functions; thread-safe.
#pragma once

#include <optional>
#include <span>

#include "libfrag/ingest/groups/group_candidates.h"
#include "libfrag/similarity/appearance.h"

namespace frag {

// The mean appearance of each part, at its first source.
std::vector<Appearance> means_of(const Partition& parts, std::span<const Appearance> appearances);

struct ImageSeries {
  Partition series;
  double correlation = 0;  // of neighbours, as in Cohesion
};

// Orders the `groups` of each class by name. If neighbours are much more similar than others, it
// joins them up to where their appearance changes.
std::optional<ImageSeries> find_series(const NamedSources& sources, const Partition& groups,
                                       std::span<const Appearance> appearances);

}  // namespace frag
