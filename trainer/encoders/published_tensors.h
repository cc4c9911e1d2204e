// SPDX-License-Identifier: Apache-2.0
//
// Decides which tensors of a job are public, so that workers may keep them after it: those that
// equal, bit for bit, one of a published encoder in the hub's cache. It asks no server. Any thread.
#pragma once

#include <string>
#include <vector>

namespace frag::trainer {

// Adds their list (public_tensors.h) to `weights`, a safetensors file, if there are any. `encoders`
// are names as in SeenSources::published; without them, it takes those of the file's card.
void mark_published_tensors(std::string& weights, const std::vector<std::string>& encoders);
void mark_published_tensors(std::string& weights);

}  // namespace frag::trainer
