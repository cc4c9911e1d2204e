// SPDX-License-Identifier: Apache-2.0
//
// Opens a classifier of pixels, from its folder or its weights file.
#pragma once

#include <filesystem>
#include <optional>

#include "trainer/model/pixels/pixel_classifier.h"

namespace frag::trainer {

// Whether that run or weights file classifies pixels. False if it cannot be read.
bool classifies_pixels(const std::filesystem::path& path);
// Its encoder is packed. Errors as open_classifier().
PixelClassifier open_pixel_classifier(const std::filesystem::path& path,
                                      std::optional<Precision> precision = {});

}  // namespace frag::trainer
