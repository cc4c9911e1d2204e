// SPDX-License-Identifier: Apache-2.0
//
// Trials from datasets and from measured fragments. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "trainer/evaluation/measures/votes.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/evaluation/warnings.h"

namespace frag::trainer {

// Follows the name of a fragment's source: its centre in pixels, and its id.
std::string place_text(const Catalog& catalog, FragmentId id);

// Replaces the trial's names, groups, widths, heights and pixel sizes by those of its `sources`.
// Groups are numbered by first appearance; returns their names.
std::vector<std::string> describe_sources(Trial& trial, const Catalog& catalog);

// What a network and the baseline answered for the fragments of `set`.
struct FragmentAnswers {
  const MeasuredSet& set;
  std::span<const FragmentId> ids;
  std::span<const float> probabilities;     // [fragments, classes]
  std::span<const std::uint32_t> baseline;  // classes; empty if there is none
};

// The verdict on the sources, or on the fragments if a source has several classes.
Verdict judge_fragments(const FragmentAnswers& answers, const std::vector<std::string>& classes,
                        const Catalog& catalog);

// Warns first of all if the measured images are not, or may not be, new to the network.
void warn_if_seen(Verdict& verdict, const SeenCounts& seen);

}  // namespace frag::trainer
