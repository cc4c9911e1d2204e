// SPDX-License-Identifier: Apache-2.0
//
// What a user asks of a portable graph, and which images it then takes. Values.
#pragma once

#include <cstdint>
#include <filesystem>

#include "libfrag/dataset/recipe/recipe.h"

namespace frag::trainer {

inline constexpr std::int64_t kLongestEdge = 8192;  // of an image that a graph classifies

// A level above this many times white is an error in the input, since interpolation stays below.
inline constexpr double kOvershoot = 1.5;

struct PortableRequest {
  bool maps_tiles = false;         // make a classifier of images give a map of its tiles' classes
  int bits = 0;                    // of the images; 0: those of the sample, or else of the training
  double pixel_size = 0;           // in micrometres; 0: that of the card
  std::filesystem::path sample{};  // the image to check the graph on; empty: a synthetic one
  bool with_torchscript = false;   // also write TorchScript, if this build has it
};

// Describes the images that a portable graph takes, as [1, channels, height, width].
struct PortableInput {
  std::int64_t channels = 1;
  int bits = 8;
  double pixel_size = 0;  // in micrometres; 0: unknown
  // For a graph that gives a map: its fixed height and width, and the pixels on each side of the
  // map that lack context. Both are 0 for a graph that classifies an image.
  std::int64_t tile = 0, margin = 0;
  bool asks_for_margin = false;  // hosts are told to drop the margin of each tile
  bool is_stretched = false;     // the user must stretch the contrast, over the whole image
  Crop crop{};                   // the margins that the graph cuts off
  PixelSize least{1, 1};         // the smallest image of which the crop leaves a pixel
};

}  // namespace frag::trainer
