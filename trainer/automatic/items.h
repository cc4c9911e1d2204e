// SPDX-License-Identifier: Apache-2.0
//
// The things that `fragtrain auto` classifies, and their folds. Values and pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "frag/render.h"

namespace frag::trainer {

enum class Unit { image, group, fragment };

struct Item {
  std::vector<std::uint32_t> sources;  // in the catalogue; several only for Unit::group
  FragmentId fragment = 0;             // only for Unit::fragment
  std::uint32_t label = 0;             // class number in the catalogue
  std::uint32_t group = 0;             // copies of an image are in one group
};

struct Items {
  Unit unit = Unit::image;
  std::vector<Item> all;
  // Per item, from 0 without gaps; a group is in one fold. Empty if a class has too few groups.
  std::vector<std::uint32_t> folds;
};

}  // namespace frag::trainer
