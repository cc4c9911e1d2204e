// SPDX-License-Identifier: Apache-2.0
//
// The part of an image in which its labels are valid, or to which a prediction is limited. A file
// gives it as a mask or as outlines. Thread-safe.
#pragma once

#include <filesystem>
#include <optional>

#include "libfrag/dataset/recipe/cell_grid.h"
#include "libfrag/image/label_image.h"
#include "libfrag/labels/masks/mask_page.h"
#include "libfrag/labels/outlines/annotations.h"
#include "libfrag/labels/outlines/slices.h"

namespace frag {

inline constexpr const char* kInsideRegion = "inside";

// Reads the annotations of a valid region, all as class kInsideRegion; QuPath's Ignore* cuts out.
// If all lie on one slice of a stack, they serve every slice. Errc::bad_input if none has an area.
Annotations outlines_of_region(const std::filesystem::path& file,
                               const std::optional<StackSlice>& slice);

// Reads a region's mask: 0 where painted, else kUnlabelled. Errors as MaskFile and mask_grid().
LabelImage region_in_mask(const std::filesystem::path& file, MaskedPage page,
                          const Placement& placement);

}  // namespace frag
