// SPDX-License-Identifier: Apache-2.0
//
// A classifier as one graph from an image's raw levels to its answers, with all that `predict` does
// in between (docs/scientists/elsewhere.md). Each is compared with the classifier on a sample.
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
  int opset = 0;                               // of the first
  std::vector<std::string> duties{}, usage{};  // sentences, as in usage.h
  PortableArray sample{};
  std::vector<PortableArray> answers{};  // for the sample
  double difference = 0;  // the largest, between their probabilities and the classifier's
  bool has_familiarity = false;
};

// Both pack the classifier in 32 bits. Errc::bad_input names what cannot go into a graph;
// Errc::internal if the graph does not agree with the classifier.
Portable make_portable(Classifier classifier, const PortableRequest& request);
Portable make_portable(PixelClassifier classifier, const PortableRequest& request);

}  // namespace frag::trainer
