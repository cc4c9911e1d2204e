// SPDX-License-Identifier: Apache-2.0
//
// The fragments from which `fragtrain auto` tunes its encoder, and how they are varied.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "libfrag/dataset/folder.h"
#include "libfrag/fetch/copies/nameless_copy.h"
#include "trainer/auto/plan/budget.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

struct TunedFragments {
  enum class Kind {
    objects,  // whole images on a plain ground, which fills their corners at any angle
    central,  // the largest square that stays within a small image at any angle
    tiles,    // those of the dataset, at any angle
    images,   // whole, in quarter turns
  };
  Kind kind = Kind::images;
  std::int64_t edge = 0;  // the usual longer one, in pixels
  double per_image = 1;   // how many would cover one without overlap
  bool upright = false;   // they are only mirrored
  bool varies_stain = false;

  // Whether they show nearly all that further views of the encoder would.
  bool replace_views() const;
  CopiedFragments of_copy() const;
  // As the key "augment" takes it.
  std::string augmentation() const;
  // The views of a new image, for a network with that input.
  ViewScale scale(std::int64_t input) const;
  // "central fragments of 90 px at random angles".
  std::string describe() const;
};

// Looks at some of the images, which are the items. Errors as DatasetFolder::picture_of().
TunedFragments fragments_to_tune(const DatasetFolder& dataset, const Items& items,
                                 AskedViews asked);

// Whether brightness and colour alone tell much of the classes of those rows. `moments` as in
// Trial.
bool colours_tell_classes(const Items& items, std::span<const float> moments, const ItemRows& rows);

}  // namespace frag::trainer
