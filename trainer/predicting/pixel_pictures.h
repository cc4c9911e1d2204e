// SPDX-License-Identifier: Apache-2.0
//
// What all commands do with images for a classifier of pixels.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <span>

#include "trainer/pixels/pixel_classifier.h"
#include "trainer/predicting/picture.h"

namespace frag::trainer {

// Whether that run or weights file classifies pixels. False if it cannot be read.
bool classifies_pixels(const std::filesystem::path& path);
// Its encoder is packed. Errors as open_classifier().
PixelClassifier open_pixel_classifier(const std::filesystem::path& path,
                                      std::optional<Precision> precision = {});

// Calls work(i) for each picture: side by side for small ones, which cannot keep all threads busy,
// and in turn for the others.
void for_each_picture(std::span<const Picture> pictures,
                      const std::function<void(std::size_t)>& work);

}  // namespace frag::trainer
