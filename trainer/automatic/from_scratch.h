// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain auto` does without an encoder: it trains the model `fast` from random weights.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "libfrag/fetching/access.h"
#include "trainer/automatic/choices.h"
#include "trainer/automatic/items.h"
#include "trainer/network/network.h"

namespace frag::trainer {

struct FromScratch {
  Network network;  // trained on the sources of all items
  // [items, classes], each from the network that has not seen the item's fold, and so without the
  // temperature, which all folds choose. Empty if Items::folds is.
  std::vector<float> probabilities;
  // [items, 2 * channels]: the mean of FragmentSet::moments() over an item's fragments.
  std::vector<float> moments;
  std::vector<float> map;  // as neighbour_map() gives it, from the features of `network`
};

// Trains a network per fold, and one on all items, whatever their splits. `seconds` of two cores
// become steps by fixed costs, so equal arguments and thread counts give equal weights. Adds the
// choice "training". Throws Errc::interrupted after a stop signal, else as read_fragments().
// If `curves` is given, that table is written after every epoch.
FromScratch learn_from_scratch(Access& access, const Items& items, double seconds,
                               std::uint64_t seed, Choices& choices,
                               const std::filesystem::path& curves = {});

}  // namespace frag::trainer
