// SPDX-License-Identifier: Apache-2.0
//
// Which images a person should label next (docs/scientists/workbench.md). Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "trainer/model/heads/feature_space.h"

namespace frag::trainer {

std::size_t usual_clusters(std::size_t items);

// Draws the test images in random order: a quarter of all, at most 100, but at least `least`, and
// none of `barred`. The draw depends on `digests` and `seed`, so renaming files does not change it.
ItemRows random_sample(std::span<const std::string> digests, const std::vector<bool>& barred,
                       std::uint64_t seed, std::size_t least = 0);

// For each cluster without any of `labelled`, the row of `open` that is nearest to its centre.
ItemRows varied_rows(const Clusters& clusters, const ItemRows& open, const ItemRows& labelled);

// Orders `rows` by ascending `values`, but lets clusters take turns: similar images teach the same.
ItemRows in_turns(const Clusters& clusters, ItemRows rows, std::span<const float> values);

}  // namespace frag::trainer
