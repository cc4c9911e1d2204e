// SPDX-License-Identifier: Apache-2.0
//
// Fragments of a batch mixed in pairs, with the labels of both. Only for files that compute.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>

#include "trainer/data/settings/train_settings.h"

namespace frag::trainer {

struct Mixture {
  at::Tensor pixels;
  double share = 1;  // of each fragment itself; the rest is of the one at the mirrored position
};

// Mixup (Zhang et al., 2018) blends pixels, CutMix (Yun et al., 2019) replaces a rectangle. If the
// settings name both, the seed chooses. Without either, `pixels` are returned as they are.
Mixture mixed(const at::Tensor& pixels, const TrainSettings& settings, std::uint64_t seed);

// CutMix for a network of pixels, which changes its `masks` too. It pastes irregular patches
// (French et al., 2020) whose edges follow the structures, or the network would learn that borders
// are straight.
at::Tensor pasted(const at::Tensor& pixels, at::Tensor& masks, const TrainSettings& settings,
                  std::uint64_t seed);

}  // namespace frag::trainer
