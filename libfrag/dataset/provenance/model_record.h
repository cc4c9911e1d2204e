// SPDX-License-Identifier: Apache-2.0
//
// What a stored model knows about its training images, whichever release wrote it. Needs no
// network.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/provenance/seen_sources.h"

namespace frag {

// The record of a card of 0.2.0 or earlier, from the `digests` of its key "sources".
SeenSources seen_by_digests(const std::string& dataset, const std::string& preparation,
                            const std::vector<std::string>& digests, bool is_complete);

// `model` is a file of weights, or a folder that has weights.safetensors. Reads only the header.
// Errc::not_found; Errc::bad_input if it is no model of this program.
SeenSources seen_by_model(const std::filesystem::path& model);

}  // namespace frag
