// SPDX-License-Identifier: Apache-2.0
//
// A classifier as one graph from an image's raw levels to its answers, with all that `predict` does
// in between (docs/how-to/elsewhere.md). Each is compared with the classifier on a sample.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "trainer/model/classifier.h"
#include "trainer/model/pixels/pixel_classifier.h"

namespace frag::trainer {

inline constexpr std::int64_t kLongestEdge = 8192;  // of an image that a graph classifies

struct PortableRequest {
  bool maps_tiles = false;         // a classifier of images gives the classes of tiles, as a map
  int bits = 0;                    // of the images; 0: those of the sample, or else of the recipe
  double pixel_size = 0;           // in micrometres; 0: that of the card
  std::filesystem::path sample{};  // an image; empty: a synthetic one
  bool with_torchscript = false;   // if this build has it
};

// What a graph takes: [1, channels, height, width].
struct PortableInput {
  std::int64_t channels = 1;
  int bits = 8;
  double pixel_size = 0;  // 0: unknown
  // Of a graph that gives a map: its only height and width, and how much of each side of the map
  // lacks context. Both are 0 for a graph that classifies an image.
  std::int64_t tile = 0, margin = 0;
  Crop crop{};            // the margins that the graph cuts off
  PixelSize least{1, 1};  // of an image, so that the crop leaves a pixel
};

struct PortableArray {
  std::string name;
  std::vector<std::int64_t> sizes;
  std::vector<float> numbers;
};

struct Portable {
  PortableInput input;
  std::string onnx{}, torchscript{};
  int opset = 0;                     // of the first
  std::vector<std::string> usage{};  // sentences on its input and its outputs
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
