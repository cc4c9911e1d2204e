// SPDX-License-Identifier: Apache-2.0
//
// Finds the images to classify in the files, folders, datasets or arrays that a user gives.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "frag/model.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

inline constexpr const char* kOfMask =
    "it is the mask of another image; to classify it, give its path";

// Reasons for ignoring a file that are logged as notes, not as warnings.
inline constexpr const char *kOfByProduct =
                                "it is a preview of another image, or a program's output",
                            *kHasNoMask = "it has no mask";

// Opens `place`: an image file, a folder of images, or a dataset folder. The sources of a dataset
// keep their crop, level and channels, and are cut at those of its angles that `rules` names.
// Errc::not_found if `place` is missing or has no image; Errc::usage for a missing angle or split.
std::unique_ptr<PictureSource> open_pictures(const std::string& place, const PictureRules& rules);

// Wraps arrays, which must outlive the result. Reading an invalid shape throws Errc::bad_input.
std::unique_ptr<PictureSource> pictures_in_memory(std::span<const NamedPixels> images,
                                                  const PictureRules& rules);

}  // namespace frag::trainer
