// SPDX-License-Identifier: Apache-2.0
//
// The numbers that define the filters and the smoothing, for `predict` and for exported graphs. A
// change of one is a new version of classifiers of pixels.
#pragma once

#include <array>
#include <cmath>

#include "trainer/model/pixels/filters.h"

namespace frag::trainer {

// Each octave is twice as blurred as the one before. From the third on, it has half its size.
inline constexpr std::array<int, FilterBank::kBrightnesses> kOctaveSteps{1, 1, 2, 4, 8, 16};
inline constexpr std::size_t kOctavesOfTexture = 4, kOctavesOfColour = 3;
inline constexpr std::array<double, 2> kTextureSigmas{2, 6};  // times the octave's own
inline constexpr double kResponsesPerDeviation = 10, kFlatSlope = 1e-3;

// The filters read this far around whole cells of the last octave.
inline constexpr std::int64_t kFilterMargin = 224;

// How blurred an octave is, and the blur that makes it so.
inline double sigma_in_cells(std::size_t octave) {
  return octave == 0 ? 1 : 2;
}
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
