// SPDX-License-Identifier: Apache-2.0
//
// Small images for pages. A pure function.
#pragma once

#include <cstdint>

#include "libfrag/image/image.h"

namespace frag::trainer {

// `image` as 8-bit RGB, reduced until no edge is longer than `most` pixels.
Image thumbnail(const Image& image, std::int64_t most);

}  // namespace frag::trainer
