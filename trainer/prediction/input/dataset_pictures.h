// SPDX-License-Identifier: Apache-2.0
//
// The sources of a dataset as images to classify.
#pragma once

#include <memory>
#include <string>

#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// Opens the sources of a dataset as images to classify; `place` names the dataset in messages.
std::unique_ptr<PictureSource> open_dataset_pictures(std::shared_ptr<const SourceStore> store,
                                                     const std::string& place,
                                                     const PictureRules& rules);

// Whether cutting the dataset's sources again as in training would remove one of `differences`.
bool is_cut_again(const Catalog& catalog, const InputFacts& trained, const InputFacts& given,
                  const std::vector<Difference>& differences);

}  // namespace frag::trainer
