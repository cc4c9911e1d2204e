// SPDX-License-Identifier: Apache-2.0
//
// Reads which images a stored model was trained on, from the weights of any release, without Torch.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/provenance/seen_sources.h"

namespace frag {

// Builds the record of one training from the pixel `digests` that model cards up to 0.2.0 list
// under "sources". `is_complete`: the digests cover all training images.
SeenSources seen_by_digests(const std::string& dataset, const std::string& preparation,
                            const std::vector<std::string>& digests, bool is_complete);

// Reads the record of training images from the header of `model`, a file of weights or a folder
// with weights.safetensors. Errc::not_found; Errc::bad_input if it is no model of this program.
SeenSources seen_by_model(const std::filesystem::path& model);

}  // namespace frag
