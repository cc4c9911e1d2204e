// SPDX-License-Identifier: Apache-2.0
//
// Sets up a pixel classifier before it learns: its model card, its filters and its encoder.
#pragma once

#include <map>
#include "trainer/auto/pixels/pixel_learning.h"

namespace frag::trainer {

[[noreturn]] void refuse_one_class(const LabelRule& labels);

// Returns a classifier with card, filters and encoder, but no head. An encoder without feature maps
// is left out. Throws Errc::bad_input if there are fewer than two `classes`.
PixelClassifier unfitted_classifier(const PixelTask& task, std::vector<std::string> classes);

// The scale whose fragments are `factor` * kPatchTile pixels wide. Its components are not fitted.
PatchScale patch_scale(const Network& encoder, std::int64_t factor);

// Fits each scale's principal components to the encoder's features in some `boxes` (by source).
void fit_patch_components(std::vector<PatchScale>& scales, Network& encoder,
                          const LabelledImages& images,
                          const std::map<std::uint32_t, std::vector<Box>>& boxes);

}  // namespace frag::trainer
