// SPDX-License-Identifier: Apache-2.0
//
// Exports a classifier as one graph from an image's raw levels to its answers, with all steps of
// `predict` (docs/scientists/elsewhere.md). Each is compared with the classifier on a sample.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "trainer/model/classifier.h"
#include "trainer/model/pixels/pixel_classifier.h"
#include "trainer/model/portable/request.h"

namespace frag::trainer {

struct PortableArray {
  std::string name;
  std::vector<std::int64_t> sizes;
  std::vector<float> numbers;
};

struct Portable {
  PortableInput input;
  std::string onnx{}, torchscript{};
  int opset = 0;                               // the version of ONNX's operator set
  std::vector<std::string> duties{}, usage{};  // sentences from duties_of() and usage_of()
  PortableArray sample{};
  std::vector<PortableArray> answers{};  // the graph's outputs for `sample`
  double difference = 0;  // the largest between the graph's and the classifier's probabilities
  bool has_familiarity = false;
};

// These export the classifier in 32 bits. Errc::bad_input names what cannot go into a graph;
// Errc::internal if the graph does not agree with the classifier.
Portable make_portable(Classifier classifier, const PortableRequest& request);
Portable make_portable(PixelClassifier classifier, const PortableRequest& request);

}  // namespace frag::trainer
