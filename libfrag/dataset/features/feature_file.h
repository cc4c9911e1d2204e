// SPDX-License-Identifier: Apache-2.0
//
// Reads and writes the files of features in an encoder's folder, which many processes may share.
#pragma once

#include <string>

#include "libfrag/dataset/features/encoder_folder.h"
#include "libfrag/dataset/features/feature_block.h"

namespace frag {

enum class FeatureDamage { noted, unsaid };  // whether a damaged file is logged

// Reads the block `name`, which begins with a digest. Empty if its file is absent or damaged.
FeatureBlock read_feature_file(const EncoderFolder& folder, const std::string& name,
                               FeatureDamage damage);

// Merges the stored rows of the block `name` into `block`, then replaces the file. Errc::io.
void write_feature_file(const EncoderFolder& folder, const std::string& name,
                        const std::string& marks, FeatureBlock& block);

}  // namespace frag
