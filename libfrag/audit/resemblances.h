// SPDX-License-Identifier: Apache-2.0
//
// What the pixels of sources say about their groups.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "libfrag/audit/fingerprints.h"
#include "libfrag/dataset/split/united_groups.h"

namespace frag {

// Of more sources, only those with equal pixels are paired: the search keeps 42 KB of each.
inline constexpr std::size_t kMostCompared = 50'000;

// Each includes those before it.
enum class Sought {
  copies,         // as check() finds them: changed, mirrored, or in quarter turns
  turned_copies,  // at any angle
  overlaps,
};

struct Resemblances {
  // Of sources with equal pixels, each is paired with the first, unless they are blank.
  std::vector<SourcePair> copies;
  std::vector<SourcePair> overlaps{};     // other pairs that show the same place, at any angle
  std::vector<Appearance> appearances{};  // by source, ranked; empty if only copies are sought
};

struct ComparedSource {
  std::string name;
  std::string pixels;  // their digest
  std::uint32_t class_number = 0;
  bool is_new = true;  // pairs of two that are not may be missed
};

// What a search among so many sources needs of each.
FingerprintParts parts_needed(Sought sought, std::size_t sources);

// On all cores. A source without those parts is paired only with equal ones. Errc::interrupted.
Resemblances find_resemblances(std::span<const ComparedSource> sources, const Fingerprints& prints,
                               Sought sought);

}  // namespace frag
