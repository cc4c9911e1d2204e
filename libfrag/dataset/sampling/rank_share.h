// SPDX-License-Identifier: Apache-2.0
//
// Divides a sample among the processes ("ranks") that train together. Pure functions; any thread.
// Every n-th position would not do: classes take turns, so with two classes and two ranks, each
// rank would get one class.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/sampling/sampler.h"

namespace frag {

// The ascending positions that process `rank` of `ranks` gets, from a sample with these `classes`.
//
// Each rank gets one of every `ranks` successive positions. So shares differ by at most 1 in size,
// and once every rank has taken k fragments, they have taken the first k x ranks of the sample.
// If classes take turns, they also do in each share. Otherwise the ranks trade positions for
// those of classes that they lack.
std::vector<std::uint64_t> positions_of_rank(std::span<const std::uint32_t> classes,
                                             std::uint64_t rank, std::uint64_t ranks);

// The class number at each position of the sample `list`; kNoClass for a fragment without one.
std::vector<std::uint32_t> classes_in(const Catalog& catalog, const SampleList& list);

// For a sample whose classes take turns: per position, a number that tells whose turn it is.
std::vector<std::uint32_t> turns_in(const SampleList& list);

}  // namespace frag
