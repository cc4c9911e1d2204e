// SPDX-License-Identifier: Apache-2.0
//
// What the aggregator and its results know of the key "seen" in a model card, which lists the
// sources that a network has seen (trainer/settings/seen_sources.h).
//
// Pure functions; any thread.
#pragma once

#include <string>

#include "libfrag/base/json.h"
#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {

// The card of a result: the list may be long, and the weights have it.
Json without_seen(Json card);

// Whether a result with this report may come from other images than those of the job's dataset.
bool is_of_unrecorded_images(const Json& report);

// The header of `weights`, changed to say that their newest training also saw images that it does
// not list. It keeps its length. Unchanged if they list nothing.
std::string header_with_unrecorded(const WeightsReader& weights);

}  // namespace frag::rounds
