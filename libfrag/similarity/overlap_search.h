// SPDX-License-Identifier: Apache-2.0
//
// Finds images that show the same place in part: copies at any angle, and crops that overlap.
// Keypoints propose how two images lie on each other, and their detail confirms it.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "libfrag/similarity/appearance.h"
#include "libfrag/similarity/keypoints.h"
#include "libfrag/similarity/view.h"

namespace frag {

struct SearchedImage {
  const View& view;
  const Keypoints& keypoints;
  const Appearance& appearance;  // after rank_appearances()
  std::uint32_t class_number = 0;
  bool is_new = true;  // only new images are searched for among the others
};

inline constexpr std::size_t kSearchedAtOnce = 4000;

// The sorted index pairs of images that overlap by at least the fraction `least_cover` of one's
// detail. More than `at_once` images are split by class, then by appearance, and each part is
// searched alone, so the time grows linearly. Errc::interrupted after a stop signal.
std::vector<std::pair<std::uint32_t, std::uint32_t>> find_overlaps(
    std::span<const SearchedImage> images, std::size_t at_once = kSearchedAtOnce,
    double least_cover = 0);

}  // namespace frag
