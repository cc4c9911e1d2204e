// SPDX-License-Identifier: Apache-2.0
//
// The leakage audit of a dataset: decodes every source once, in parallel, and compares all of them.
#pragma once

#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/split/audit.h"
#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/similarity/appearance.h"

namespace frag {

// Finds what `folder` has in more than one split, and personal information that it would publish.
// Options, memory and errors are those of frag/check.h.
AuditReport check(const DatasetFolder& folder, const CheckOptions& options = {});

// The pairs of sources that check() takes for certain copies, whatever their splits and groups. Of
// sources with equal pixels, each is paired with the first. Reads no metadata; errors as check().
std::vector<SourcePair> find_copies(const DatasetFolder& folder);
// Only the pairs with equal pixels, for which nothing is decoded.
std::vector<SourcePair> find_equal_sources(const Catalog& catalog);

// What the pixels of sources say about their groups.
struct Resemblances {
  std::vector<SourcePair> copies;         // as find_copies() gives them
  std::vector<SourcePair> overlaps{};     // other pairs that show the same place, at any angle
  std::vector<Appearance> appearances{};  // by source, ranked
};
// Keeps about 42 KB per source. Without `with_pairs`, it keeps next to nothing, and pairs only
// sources with equal pixels.
Resemblances find_resemblances(const DatasetFolder& folder, bool with_pairs);

}  // namespace frag
