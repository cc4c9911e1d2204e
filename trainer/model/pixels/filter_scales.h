// SPDX-License-Identifier: Apache-2.0
//
// The constants of the filters and the smoothing, shared by `predict` and exported graphs. Changing
// one requires a new version of the classifiers of pixels.
#pragma once

#include <array>
#include <cmath>

#include "trainer/model/pixels/filters.h"

namespace frag::trainer {

// The edge of each octave's cells in pixels. Each octave is twice as blurred as the one before.
inline constexpr std::array<int, FilterBank::kBrightnesses> kOctaveSteps{1, 1, 2, 4, 8, 16};
inline constexpr std::size_t kOctavesOfTexture = 4, kOctavesOfColour = 3;
inline constexpr std::array<double, 2> kTextureSigmas{2, 6};  // multiples of the octave's sigma
inline constexpr double kResponsesPerDeviation = 10, kFlatSlope = 1e-3;

// The margin in pixels that the filters read around whole cells of the last octave.
inline constexpr std::int64_t kFilterMargin = 224;

// Returns the sigma of an octave's total blur, in its own cells.
inline double sigma_in_cells(std::size_t octave) {
  return octave == 0 ? 1 : 2;
}
// Returns the sigma, in cells, of the blur that makes an octave from the one before.
inline double blur_of_octave(std::size_t octave) {
  return octave == 0 ? 1 : 1.73;
}

inline int radius_of_filter(double sigma) {
  return static_cast<int>(std::lround(3 * sigma));
}
inline int smoothing_radius(double sigma) {
  return static_cast<int>(std::ceil(3 * sigma));
}

}  // namespace frag::trainer
