// SPDX-License-Identifier: Apache-2.0
//
// How far fragments are from those that a network was trained on, by brightness, colour and
// texture. A network answers with confidence even if an image shows none of its classes.
//
// Pure functions.
#pragma once

#include <optional>
#include <vector>

#include "trainer/data/fragment_set.h"
#include "trainer/data/settings/texture_distribution.h"

namespace frag::trainer {

// Per channel, the mean and the logarithm of the energy in each octave of spatial frequency, from
// the finest to that of the whole fragment: [size, n] row by row.
std::vector<double> texture_features(const FragmentSet& set);

// Absent if the fragments come from fewer than 5 sources. The limit is that of sources left out of
// the distribution, so it is high if the sources differ much or are few.
std::optional<TextureDistribution> texture_distribution(const FragmentSet& set);

// The Mahalanobis distance of each fragment, divided by the limit: above 1, it is unlike the
// training fragments. Throws Errc::bad_input if the distribution is for another input shape.
std::vector<double> unfamiliarity(const TextureDistribution& distribution, const FragmentSet& set);

}  // namespace frag::trainer
