// SPDX-License-Identifier: Apache-2.0
//
// How the loss treats classes of different frequency. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/data/settings/train_settings.h"

namespace frag::trainer {

// all / (classes that occur * fragments of the class), which gives every class the same total
// weight; 1 for a class that does not occur. `counts` is the number of fragments per class.
std::vector<double> balanced_weights(std::span<const std::uint64_t> counts);

// The weights that the settings ask for, given the epoch's fragments per class; empty if all are
// equal.
std::vector<double> class_weights_of(const TrainSettings& settings,
                                     std::span<const std::uint64_t> counts);

// What the loss adds to the logits: tau log(share of the class). So the logits themselves learn
// nothing about how frequent a class is, and networks of nodes with different classes can be
// averaged (logit adjustment, Menon et al. 2021). A class that does not occur counts as half a
// fragment. Empty if tau is 0 or all classes are equally frequent.
std::vector<double> logit_shifts(double tau, std::span<const std::uint64_t> counts);

}  // namespace frag::trainer
