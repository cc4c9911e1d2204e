// SPDX-License-Identifier: Apache-2.0
//
// What the aggregator and its results know of the key "seen" in a model card, which lists the
// sources that a network has seen (libfrag/dataset/provenance/seen_sources.h).
//
// Pure functions; any thread.
#pragma once

#include <string>

#include "libfrag/base/json.h"
#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {

// The card of a result: the list may be long, and the weights have it.
Json without_seen(Json card);

// What a result with this report may come from. 0: the job's dataset. 1: other images, but none
// that the job reserves. 2: any images.
int unrecorded_in(const Json& report);

// The header of `weights`, whose newest training says at least that. It keeps its length, and is
// unchanged if the weights list nothing.
std::string header_with_unrecorded(const WeightsReader& weights, int unrecorded);

}  // namespace frag::rounds
