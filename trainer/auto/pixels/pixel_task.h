// SPDX-License-Identifier: Apache-2.0
//
// The task of `fragtrain auto` that gives a class to each pixel.
#pragma once

#include "trainer/auto/pixels/network/unet_stage.h"
#include "trainer/auto/pixels/pixel_test.h"

namespace frag::trainer {

extern const TaskKind kTaskOfPixels;

// Collects the settings of a U-Net's stage from the request. The task of objects uses it too.
MapTask map_task_of(const Prepared& prepared, const LabelledImages& images);
Judged judged_maps(PixelClassifier& classifier, const PixelTest& test, const AutoRequest& request);

}  // namespace frag::trainer
