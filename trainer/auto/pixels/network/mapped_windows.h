// SPDX-License-Identifier: Apache-2.0
//
// What a network of pixels makes of labelled windows. The network is always packed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "trainer/auto/pixels/windows.h"
#include "trainer/model/pixels/network_tiles.h"

namespace frag::trainer {

// As some_windows(), for that many pixels of the network's input.
std::vector<Window> windows_for(const Network& network, std::vector<Window> all, double pixels);

// Calls `visit` for each source, on any thread. Its tiles ascend, and have no probabilities.
using MapVisitor = std::function<void(const Picture&, const std::vector<MappedTile>&)>;
void map_windows(Network& network, const LabelledImages& images, const std::vector<Window>& windows,
                 const TilesWanted& wanted, const char* phase, const MapVisitor& visit);

// Held-out windows, and a network that has not learned from their images.
struct HeldOutFold {
  Network network;
  std::vector<Window> windows;
};

// Of all these folds, ascending.
std::vector<std::uint32_t> sources_of(const std::vector<HeldOutFold>& folds);

// The pixels of each class in the maps of some of these windows.
std::vector<double> mapped_areas(Network& network, const LabelledImages& images,
                                 const std::vector<Window>& windows);

// Describes some of these windows by the network's first stages.
std::optional<PixelFamiliarity> familiarity_of(Network& network, const LabelledImages& images,
                                               std::vector<Window> windows, bool minds_gamma,
                                               std::uint64_t seed);

}  // namespace frag::trainer
