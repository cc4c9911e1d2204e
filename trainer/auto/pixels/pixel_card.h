// SPDX-License-Identifier: Apache-2.0
//
// A classifier of pixels before it has learned: its card, its filters and its encoder.
#pragma once

#include <map>
#include "trainer/auto/pixels/pixel_learning.h"

namespace frag::trainer {

[[noreturn]] void refuse_one_class(const LabelRule& labels);

// An encoder without depths is left out.
PixelClassifier unfitted_classifier(const PixelTask& task, std::vector<std::string> classes);

// With fragments of kPatchTile times `factor`, and without its components.
PatchScale patch_scale(const Network& encoder, std::int64_t factor);

// Fits the components of each scale to some fragments of these boxes, which are by source.
void fit_patch_components(std::vector<PatchScale>& scales, Network& encoder,
                          const LabelledImages& images,
                          const std::map<std::uint32_t, std::vector<Box>>& boxes);

}  // namespace frag::trainer
