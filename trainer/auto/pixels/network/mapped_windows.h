// SPDX-License-Identifier: Apache-2.0
//
// Runs a U-Net on labelled windows. Every network here must be packed (Network::pack()).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "trainer/auto/pixels/windows.h"
#include "trainer/model/pixels/network_tiles.h"

namespace frag::trainer {

// An even sample of `all` (some_windows()) with about `pixels` pixels at the network's resolution.
std::vector<Window> windows_for(const Network& network, std::vector<Window> all, double pixels);

// Receives an image and its predicted tiles, in ascending order and without probabilities.
using MapVisitor = std::function<void(const Picture&, const std::vector<MappedTile>&)>;
// Predicts `windows` with `network`, and calls `visit` once for each of their images, in parallel.
void map_windows(Network& network, const LabelledImages& images, const std::vector<Window>& windows,
                 const TilesWanted& wanted, const char* phase, const MapVisitor& visit);

// Held-out windows, and a network that has not learned from their images.
struct HeldOutFold {
  Network network;
  std::vector<Window> windows;
};

// The sources that any of `folds` holds out, ascending.
std::vector<std::uint32_t> sources_of(const std::vector<HeldOutFold>& folds);

// Predicts a sample of `windows`, and returns the number of pixels that each class gets.
std::vector<double> mapped_areas(Network& network, const LabelledImages& images,
                                 const std::vector<Window>& windows);

// Fits the check for unfamiliar images to the network's early features in a sample of `windows`.
std::optional<PixelFamiliarity> familiarity_of(Network& network, const LabelledImages& images,
                                               std::vector<Window> windows, bool minds_gamma,
                                               std::uint64_t seed);

}  // namespace frag::trainer
