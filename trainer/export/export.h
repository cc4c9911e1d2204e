// SPDX-License-Identifier: Apache-2.0
//
// A classifier with views as a file that classifies one image or group without libfrag
// (docs/how-to/keeping.md). Each file holds the encoder's weights once.
#pragma once

#include <cstddef>
#include <string>

#include "trainer/viewing/classifier.h"

namespace frag::trainer {

// "pixels", "pixels_1", ...
inline std::string name_of_scale(const std::string& stem, std::size_t scale) {
  return scale == 0 ? stem : stem + "_" + std::to_string(scale);
}

// Per scale the input `pixels`, [views, channels, input, input], and if it has attention, the
// output `attention`, [1, views]. The first output is `logits`, [1, classes]. Else as onnx().
std::string views_onnx(const Classifier& classifier);

// forward() takes a list with [views, channels, h, w] per scale and gives [1, classes] logits;
// with_attention() gives these and a list with [1, views] per scale. Else as torchscript().
std::string views_torchscript(const Classifier& classifier);

}  // namespace frag::trainer
