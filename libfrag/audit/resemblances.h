// SPDX-License-Identifier: Apache-2.0
//
// Finds copies and overlapping images among sources, as evidence for their groups.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "libfrag/audit/fingerprints.h"
#include "libfrag/dataset/split/united_groups.h"

namespace frag {

// With more sources than this, only exact copies are found, since the search keeps 42 KB of each.
inline constexpr std::size_t kMostCompared = 50'000;

// What a search for similar images looks for. Each value includes the earlier ones.
enum class Sought {
  copies,         // also edited, mirrored, or rotated by quarter turns, as check() finds them
  turned_copies,  // copies rotated by any angle
  overlaps,
};

struct Resemblances {
  // Pairs of copies. Sources with equal pixels are each paired with the first, unless blank.
  std::vector<SourcePair> copies;
  std::vector<SourcePair> overlaps{};     // pairs that are no copies, but show the same place
  std::vector<Appearance> appearances{};  // one per source, ranked; empty if the search needs none
};

struct ComparedSource {
  std::string name;
  std::string pixels;  // the digest of its pixels
  std::uint32_t class_number = 0;
  bool is_new = true;  // a pair in which neither source is new may be missed
};

// The parts of each fingerprint that a search for `sought` among `sources` images needs.
FingerprintParts parts_needed(Sought sought, std::size_t sources);

// Finds copies and, if `sought`, overlaps among `sources`, on all cores. A source whose fingerprint
// lacks parts_needed() is paired only with exact copies. Errc::interrupted.
Resemblances find_resemblances(std::span<const ComparedSource> sources, const Fingerprints& prints,
                               Sought sought);

}  // namespace frag
