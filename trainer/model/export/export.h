// SPDX-License-Identifier: Apache-2.0
//
// Exports a classifier as ONNX or TorchScript, which work without libfrag
// (docs/scientists/elsewhere.md). Each file holds the encoder's weights once.
#pragma once

#include <cstddef>
#include <string>

#include "trainer/model/classifier.h"

namespace frag::trainer {

// Names the input or output of a scale: "pixels" for scale 0, "pixels_1" for scale 1, and so on.
inline std::string name_of_scale(const std::string& stem, std::size_t scale) {
  return scale == 0 ? stem : stem + "_" + std::to_string(scale);
}

// Returns an ONNX file from `pixels`, 32-bit levels of shape [n, channels, input, input], to
// `logits`, [n, classes]. With views, each scale has such an input and, if it has attention, the
// output `attention`, [1, views]; `logits` then has one row. Metadata: `classes`, `card`,
// `resizing`. Throws Errc::bad_input if a TorchScript module does what ONNX cannot express.
std::string to_onnx(const Classifier& classifier);

// Returns a TorchScript file, as Network::torchscript() does. With views, forward() takes a list
// with [views, channels, h, w] per scale and gives [1, classes] logits; with_attention() also gives
// a list with [1, views] per scale.
std::string to_torchscript(const Classifier& classifier);

}  // namespace frag::trainer
