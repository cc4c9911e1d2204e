// SPDX-License-Identifier: Apache-2.0
//
// Reads facts for a model's card that only a dataset's original image files have. Thread-safe.
#pragma once

#include <span>

#include "trainer/data/fragment_set.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// The bit depth and data bar of up to 16 of the distinct `sources`; 0 without the original files.
TrainingFiles training_files(const SourceStore& store, std::span<const std::uint32_t> sources);

// Sets `files` and `dyes` of `card` from the sample's images. Warns if their channel names differ.
void record_files(ModelCard& card, const Access& access, const FragmentSet& sample);

}  // namespace frag::trainer
