// SPDX-License-Identifier: Apache-2.0
//
// Proposes the keys `channels`, `dyes`, `range`, `contrast` and `field` from some of the images.
// Thread-safe.
#pragma once

#include <vector>

#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/ingest/survey/proposal.h"
#include "libfrag/labels/labels.h"

namespace frag {

struct PixelScope {
  std::size_t images = 64;   // that are read
  bool blends_dyes = false;  // fragments may have at most three channels
  bool stretches = false;    // the levels tell nothing, so each image may get its own contrast
};

// Proposes no key that `asked` states. Images that cannot be read say nothing.
std::vector<Proposal> survey_pixels(const std::vector<LabelledFile>& files,
                                    const AskedRecipe& asked, const PixelScope& scope);

}  // namespace frag
