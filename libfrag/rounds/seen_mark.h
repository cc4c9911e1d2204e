// SPDX-License-Identifier: Apache-2.0
//
// Handles the key "seen" of model cards in results and at the aggregator. The key lists the sources
// that a network has seen (libfrag/dataset/provenance/seen_sources.h). Pure functions; any thread.
#pragma once

#include <string>

#include "libfrag/base/json.h"
#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {

// Returns `card` without "seen", for a result: that list may be long, and the weights have it.
Json without_seen(Json card);

// Returns which images a result with this report may have been trained on. 0: the job's dataset. 1:
// other images, but none that the job reserves. 2: any images.
int unrecorded_in(const Json& report);

// Returns the header of `weights` with the "unrecorded" level (0 to 2) of its newest training
// raised to at least `unrecorded`. The length stays. A header without that key is unchanged.
std::string header_with_unrecorded(const WeightsReader& weights, int unrecorded);

}  // namespace frag::rounds
