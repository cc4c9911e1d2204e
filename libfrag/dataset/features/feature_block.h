// SPDX-License-Identifier: Apache-2.0
//
// The features of some neighbouring fragments of one source, and their file
// (libfrag/dataset/README.md). Pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/weights/safetensors.h"

namespace frag {

// Maps a fragment's number within its source to its feature vector.
using FeatureBlock = std::map<std::int64_t, std::vector<float>>;

// Returns the bytes of the block's safetensors file. `key` names the encoder, the source and the
// block, and is part of the checksum. `marks` are the source's withdrawal marks, from marks_of().
std::string write_feature_block(const FeatureBlock& block, std::int64_t width,
                                const std::string& key, const std::string& marks = {});

// The withdrawal marks in the header of a block's file; empty if it has none.
std::vector<std::string> marks_in(const rounds::TensorLayout& file);

// Parses the bytes of a block's file; nullopt if they are damaged or have another width or key.
std::optional<FeatureBlock> parse_feature_block(std::string file, std::int64_t width,
                                                const std::string& key);

}  // namespace frag
