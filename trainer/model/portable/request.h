// SPDX-License-Identifier: Apache-2.0
//
// What a user asks of a portable graph, and which images it then takes. Values.
#pragma once

#include <cstdint>
#include <filesystem>

#include "libfrag/dataset/recipe/recipe.h"

namespace frag::trainer {

inline constexpr std::int64_t kLongestEdge = 8192;  // of an image that a graph classifies

inline constexpr double kOvershoot =
    1.5;  // interpolation leaves levels below this many times white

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
  bool asks_for_margin = false;  // hosts are told to drop it
  bool is_stretched = false;     // by the user, since that depends on the whole image
  Crop crop{};                   // the margins that the graph cuts off
  PixelSize least{1, 1};         // of an image, so that the crop leaves a pixel
};

}  // namespace frag::trainer
