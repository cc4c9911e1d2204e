// SPDX-License-Identifier: Apache-2.0
//
// Proposes `channels`, `dyes`, `range`, `contrast` and `field` from sampled images. Thread-safe.
#pragma once

#include <vector>

#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/ingest/survey/proposal.h"
#include "libfrag/labels/labels.h"

namespace frag {

struct PixelScope {
  std::size_t images = 64;   // the most images to read
  bool blends_dyes = false;  // propose to blend the dyes if there are more than three channels
  bool stretches = false;    // brightness tells nothing, so each image may get its own contrast
};

// Proposes the pixel keys that `asked` leaves open, from a sample of the readable `files`.
std::vector<Proposal> survey_pixels(const std::vector<LabelledFile>& files,
                                    const AskedRecipe& asked, const PixelScope& scope);

}  // namespace frag
