// SPDX-License-Identifier: Apache-2.0
//
// Trials from datasets and from measured fragments. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "trainer/evaluation/metrics/votes.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/evaluation/warnings.h"

namespace frag::trainer {

// Fills in the trial's names, places, groups, sizes, pixel sizes and formats from its `sources`
// and `ids`. Groups are numbered by first appearance.
void describe_sources(Trial& trial, const Catalog& catalog);

MeasuredSet set_of(const Trial& trial);

// Turns a trial of fragments into one of their sources, ascending, with mean probabilities. Returns
// `trial` unchanged if its items are not fragments, or if a source has several classes.
Trial by_source(const Trial& trial);

// Puts a warning first in `verdict` if training has, or may have, used tested images or specimens.
void warn_if_seen(Verdict& verdict, const SeenCounts& seen);

}  // namespace frag::trainer
