// SPDX-License-Identifier: Apache-2.0
//
// A block of features as a file in an encoder's folder. Any number of processes may share it.
#pragma once

#include <string>

#include "libfrag/dataset/features/encoder_folder.h"
#include "libfrag/dataset/features/feature_block.h"

namespace frag {

enum class FeatureDamage { noted, unsaid };

// `name` begins with a digest. Empty if the file is absent or damaged.
FeatureBlock read_feature_file(const EncoderFolder& folder, const std::string& name,
                               FeatureDamage damage);

// Adds the rows that the file has to `block`, and then replaces it. Errc::io.
void write_feature_file(const EncoderFolder& folder, const std::string& name,
                        const std::string& marks, FeatureBlock& block);

}  // namespace frag
