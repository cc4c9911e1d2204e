// SPDX-License-Identifier: Apache-2.0
//
// Finds what is burned into the images of some classes only: a scale bar, a label, a frame. Images
// of separate groups share no fine pattern in a fixed place otherwise. A pure function.
#pragma once

#include <array>
#include <optional>

#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

// Left, top, right and bottom, in pixels of a sketch.
using SketchSides = std::array<std::size_t, 4>;

struct BurnedMark {
  std::uint32_t item = 0;  // the item that shows the mark best
  SketchSides box{};
  SketchSides crop{};  // how much to cut off each edge to remove the mark
};

// Finds the largest burned-in mark, such as a scale bar, that the sketches of one class share and
// another class lacks. A pattern that reaches the middle of the images is taken for their subject.
std::optional<BurnedMark> find_mark(const Trial& trial);

}  // namespace frag::trainer
