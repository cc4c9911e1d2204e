// SPDX-License-Identifier: Apache-2.0
//
// Decides which tensors of a job are public, so that workers may keep them after it: those that
// equal, bit for bit, one of a published encoder in the hub's cache. It asks no server. Any thread.
#pragma once

#include <string>
#include <vector>

namespace frag::trainer {

// Adds a list of public tensors (public_tensors.h) to the safetensors bytes `weights`: those that
// equal a tensor of the first open model in `encoders`. Default: the card's SeenSources::published.
void mark_published_tensors(std::string& weights, const std::vector<std::string>& encoders);
void mark_published_tensors(std::string& weights);

}  // namespace frag::trainer
