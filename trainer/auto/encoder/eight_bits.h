// SPDX-License-Identifier: Apache-2.0
//
// Decides whether the encoder of `fragtrain auto` computes in 8 bits.
#pragma once

#include "trainer/auto/encoder/item_features.h"
#include "trainer/auto/plan/choices.h"

namespace frag::trainer {

// The root mean square difference between `rounded` and `exact` features, each in units of its
// standard deviation over the items. Infinite if all items have equal features.
double rounding_error(const Bags& exact, const Bags& rounded, std::size_t items);

// Compares the features of a few items in 8 bits with the exact ones. If they agree, `network`
// stays packed in 8 bits, and its card says so. Returns the decision, for the caller to log.
Choice try_eight_bits(Network& network, const SourceStore& store, const Items& items,
                      ViewScale scale);

}  // namespace frag::trainer
