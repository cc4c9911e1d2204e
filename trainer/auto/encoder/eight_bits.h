// SPDX-License-Identifier: Apache-2.0
//
// Whether the encoder of `fragtrain auto` computes in 8 bits.
#pragma once

#include "trainer/auto/encoder/item_features.h"
#include "trainer/auto/plan/choices.h"

namespace frag::trainer {

// The root mean square of the errors, each in deviations of its feature between the items. Infinite
// if the items are all equal.
double rounding_error(const Bags& exact, const Bags& rounded, std::size_t items);

// Compares both precisions on some items. If they agree, the network stays packed in 8 bits,
// and its card says so.
Choice try_eight_bits(Network& network, const SourceStore& store, const Items& items,
                      ViewScale scale);

}  // namespace frag::trainer
