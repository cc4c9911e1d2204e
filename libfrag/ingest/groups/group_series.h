// SPDX-License-Identifier: Apache-2.0
//
// Finds specimens whose images merely follow each other, by a counter or time in their names. Pure.
#pragma once

#include <optional>
#include <span>

#include "libfrag/ingest/groups/group_candidates.h"
#include "libfrag/similarity/appearance.h"

namespace frag {

// Returns the mean appearance of each part, at the index of its first source; zeros elsewhere.
std::vector<Appearance> means_of(const Partition& parts, std::span<const Appearance> appearances);

struct ImageSeries {
  Partition series;
  double correlation = 0;  // intraclass correlation of neighbours' appearances; 0 is chance
};

// Sorts the `groups` of each class by name, and merges runs of similar neighbours into series.
// Returns nullopt unless neighbours are much more similar than other groups of their class.
std::optional<ImageSeries> find_series(const NamedSources& sources, const Partition& groups,
                                       std::span<const Appearance> appearances);

}  // namespace frag
