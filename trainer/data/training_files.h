// SPDX-License-Identifier: Apache-2.0
//
// What only the files of a dataset can tell a model's card. Any thread.
#pragma once

#include <span>

#include "trainer/data/fragment_set.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// From some of these sources, each named once. Unknown if the original files are out of reach.
TrainingFiles training_files(const SourceStore& store, std::span<const std::uint32_t> sources);

// Writes the files and the dyes of the sample into the card, and warns if the dyes disagree.
void record_files(ModelCard& card, const Access& access, const FragmentSet& sample);

}  // namespace frag::trainer
