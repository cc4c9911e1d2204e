// SPDX-License-Identifier: Apache-2.0
//
// When the views of a scale are computed, and when a classifier takes them.
#pragma once

namespace frag::trainer {

enum class ScaleRole {
  given,    // always computed, and used unless fewer scales are clearly better
  usual,    // used like `given`, but computed only if cheaper views leave room for a gain
  extra,    // computed like `usual`, but used only for a clear gain
  search,   // small tiles: as `extra`, but computed only if two classes are near chance
  smaller,  // replaces the first given scale, if it is as good with its fewer pixels
  rotated,  // the first given scale after a quarter turn: further examples for its head
};

}  // namespace frag::trainer
