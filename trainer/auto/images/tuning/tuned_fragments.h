// SPDX-License-Identifier: Apache-2.0
//
// The fragments from which `fragtrain auto` tunes its encoder, and how they are varied.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "libfrag/dataset/folder.h"
#include "libfrag/fetch/copies/anonymous_copy.h"
#include "trainer/auto/plan/budget.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

struct TunedFragments {
  enum class Kind {
    objects,  // whole images on a plain ground, which fills their corners at any angle
    central,  // the largest square that stays within a small image at any angle
    tiles,    // the dataset's own fragments, at any angle
    images,   // whole images, in quarter turns
  };
  Kind kind = Kind::images;
  std::int64_t edge = 0;  // a fragment's typical longer edge, in pixels
  double per_image = 1;   // how many fragments would cover an image without overlap
  bool upright = false;   // fragments are mirrored, but not rotated
  bool varies_stain = false;

  // Whether these fragments show nearly all that further views of the frozen encoder would.
  bool replace_views() const;
  CopiedFragments of_copy() const;
  // The value of a job's key "augment" for these fragments.
  std::string augmentation() const;
  // How a fine-tuned network with an input of `input` pixels views a new image.
  ViewScale scale(std::int64_t input) const;
  // The fragments in words, as "central fragments of 90 px at random angles".
  std::string describe() const;
};

// Chooses the kind of fragments by looking at some images. Errors as DatasetFolder::picture_of().
TunedFragments fragments_to_tune(const DatasetFolder& dataset, const Items& items,
                                 AskedViews asked);

// Whether brightness and colour alone (Trial::moments) tell much about the classes of `rows`.
bool colours_tell_classes(const Items& items, std::span<const float> moments, const ItemRows& rows);

}  // namespace frag::trainer
