// SPDX-License-Identifier: Apache-2.0
//
// The objects that another program has found, in the place of a model's. Thread-safe.
#pragma once

#include <string>

#include "trainer/model/pixels/pixel_map.h"
#include "trainer/model/predict/picture.h"

namespace frag::trainer {

// It has only a card: the classes background and object, and images as they are.
PixelClassifier classifier_of_masks();

// With its objects. `pattern` names the numbered mask, as for sidecar_of(). Errc::bad_input if that
// is missing or does not fit.
PixelMap map_of_mask(const std::string& pattern, const Picture& picture,
                     std::vector<PictureRemark>& remarks);

}  // namespace frag::trainer
