// SPDX-License-Identifier: Apache-2.0
//
// A classifier of pixels before it has learned: its card, its filters and its encoder.
#pragma once

#include "trainer/automatic/pixels/pixel_learning.h"

namespace frag::trainer {

[[noreturn]] void refuse_one_class(const LabelRule& labels);

// An encoder without depths is left out.
PixelClassifier unfitted_classifier(const PixelTask& task, Choices& choices);

}  // namespace frag::trainer
