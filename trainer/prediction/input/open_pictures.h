// SPDX-License-Identifier: Apache-2.0
//
// Finds the images to classify in what a user names.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "frag/model.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

inline constexpr const char* kOfMask =
    "it is the mask of another image; to classify it, give its path";

// These two are no reason for a warning.
inline constexpr const char *kOfByProduct =
                                "it is a preview of another image, or a program's output",
                            *kHasNoMask = "it has no mask";

// `place` is an image file, a folder of image files, or a dataset folder. The sources of a dataset
// keep their crop, level and channels, and are cut at those of its angles that `rules` names.
// Throws Errc::not_found if `place` does not exist or has no image; Errc::usage for angles or a
// split that `place` does not have.
std::unique_ptr<PictureSource> open_pictures(const std::string& place, const PictureRules& rules);

// `images` must outlive the result, which throws Errc::bad_input for an invalid shape.
std::unique_ptr<PictureSource> pictures_in_memory(std::span<const NamedPixels> images,
                                                  const PictureRules& rules);

}  // namespace frag::trainer
