// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/mask_shades.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <functional>

namespace frag {
namespace {

constexpr std::size_t kMostShades = 10, kLevelsOfImage = 32;
constexpr int kStrongChroma = 64, kLeastGap = 40, kNearLevels = 12;
constexpr double kFlatShare = 0.15;  // of a value's pixels that are inner ones

using Primaries = std::array<int, 3>;

Primaries primaries_of(MaskColour colour) {
  return {static_cast<int>(colour >> 16 & 0xff), static_cast<int>(colour >> 8 & 0xff),
          static_cast<int>(colour & 0xff)};
}

int distance_of_colours(MaskColour one, MaskColour other) {
  const Primaries a = primaries_of(one), b = primaries_of(other);
  return std::max({std::abs(a[0] - b[0]), std::abs(a[1] - b[1]), std::abs(a[2] - b[2])});
}

int chroma_of(MaskColour colour) {
  const auto [least, most] = std::ranges::minmax(primaries_of(colour));
  return most - least;
}

bool is_flat_value(const MaskCensus::Shapes& shapes, MaskColour value) {
  const auto inner = shapes.inner.find(value);
  return inner != shapes.inner.end() &&
         static_cast<double>(inner->second) >=
             kFlatShare * shapes.areas.share(value) * static_cast<double>(shapes.areas.all);
}

double share_where(const MaskAreas& areas, const std::function<bool(MaskColour)>& holds) {
  double share = 0;
  for (const auto& [value, count] : areas.pixels)
    share += holds(value) ? static_cast<double>(count) / static_cast<double>(areas.all) : 0;
  return share;
}

std::vector<MaskColour> largest_first(const MaskAreas& areas, double least_share) {
  std::vector<MaskColour> values;
  for (const auto& [value, count] : areas.pixels) {
    if (value < kTransparent && areas.share(value) >= least_share) values.push_back(value);
  }
  std::ranges::stable_sort(values, std::greater(),
                           [&](MaskColour value) { return areas.pixels.at(value); });
  return values;
}

std::string moved_colour_text(MaskColour colour, int by) {
  const auto [red, green, blue] = primaries_of(colour);
  const auto moved = [by](int level) {
    return static_cast<unsigned>(std::clamp(level + by, 0, 255));
  };
  std::array<char, 8> text{};
  std::snprintf(text.data(), text.size(), "#%02x%02x%02x", moved(red), moved(green), moved(blue));
  return text.data();
}

// Thin white lines have no flat part.
std::vector<MaskColour> peaks_among(const MaskCensus& census) {
  constexpr double kLeastShare = 0.0005;
  std::vector<MaskColour> peaks;
  const auto add = [&](MaskColour value) {
    if (std::ranges::all_of(
            peaks, [&](MaskColour peak) { return distance_of_colours(peak, value) >= kLeastGap; }))
      peaks.push_back(value);
  };
  for (const MaskColour value : largest_first(census.areas, kLeastShare)) {
    if (is_flat_value(census.shapes, value)) add(value);
  }
  if (census.areas.pixels.contains(mask_value(UINT8_MAX))) add(mask_value(UINT8_MAX));
  std::ranges::sort(peaks);
  return peaks;
}

}  // namespace

std::vector<MaskColour> paints_over_image(const MaskCensus& census) {
  constexpr double kLeastShare = 0.0002, kMostOfOneLevel = 0.5;
  const MaskAreas& areas = census.areas;
  const double strong = share_where(areas, [](MaskColour value) {
    return value < kTransparent && chroma_of(value) >= kStrongChroma;
  });
  const bool is_over_grey = share_where(areas, is_mask_colour) < 1.2 * strong;
  std::vector<MaskColour> paints =
      largest_first(areas, std::max(kLeastShare, is_over_grey ? strong / 200 : 0));
  std::erase_if(paints, [&](MaskColour value) {
    return chroma_of(value) < kStrongChroma || !is_flat_value(census.shapes, value);
  });
  if (paints.empty() || paints.size() > kMostShades ||
      areas.pixels.size() < paints.size() + kLevelsOfImage)
    return {};
  // What shows between the paints must be a photograph, not a flat ground with their soft edges.
  const auto is_paint = [&](MaskColour value) { return std::ranges::contains(paints, value); };
  const double rest = 1 - share_where(areas, is_paint);
  const double near_paint = share_where(areas, [&](MaskColour value) {
    return !is_paint(value) && value < kTransparent &&
           std::ranges::any_of(paints, [&](MaskColour paint) {
             return distance_of_colours(paint, value) <= kNearLevels;
           });
  });
  if (10 * near_paint > 1 - rest) return {};
  for (const MaskColour value : largest_first(areas, kMostOfOneLevel * rest)) {
    if (!is_paint(value)) return {};
  }
  std::ranges::sort(paints);
  return paints;
}

std::vector<std::pair<MaskColour, std::string>> blurred_values(const MaskCensus& census) {
  constexpr double kLeastNear = 0.7;
  const std::vector<MaskColour> peaks = peaks_among(census);
  if (peaks.size() < 2 || peaks.size() > kMostShades) return {};
  const auto is_near = [&](MaskColour value) {
    return value < kTransparent && std::ranges::any_of(peaks, [&](MaskColour peak) {
             return distance_of_colours(peak, value) <= kNearLevels;
           });
  };
  // Other values are classes if they fill areas, unless they are a peak but for rounding.
  std::size_t ragged = 0, flat = 0;
  for (const MaskColour value : largest_first(census.shapes.areas, 0)) {
    if (std::ranges::contains(peaks, value)) continue;
    const bool is_rounded = std::ranges::any_of(
        peaks, [&](MaskColour peak) { return peak != 0 && distance_of_colours(peak, value) == 1; });
    ragged += is_rounded ? 2 : 0;
    if (!is_rounded) ++(is_flat_value(census.shapes, value) ? flat : ragged);
  }
  if (ragged < 2 || ragged <= 2 * flat || share_where(census.areas, is_near) < kLeastNear)
    return {};
  int gap = UINT8_MAX;
  for (std::size_t i = 0; i < peaks.size(); ++i) {
    for (std::size_t k = 0; k < i; ++k)
      gap = std::min(gap, distance_of_colours(peaks[i], peaks[k]));
  }
  const bool has_colours = share_where(census.areas, is_mask_colour) > 0;
  std::vector<std::pair<MaskColour, std::string>> ranges;
  for (std::size_t i = 0; i < peaks.size(); ++i) {
    const auto middle = [&](std::size_t k) {
      return ((peaks[k] & 0xff) + (peaks[k + 1] & 0xff)) / 2;
    };
    ranges.emplace_back(
        peaks[i], has_colours ? moved_colour_text(peaks[i], -(gap - 1) / 2) + "-" +
                                    moved_colour_text(peaks[i], (gap - 1) / 2)
                              : std::to_string(i == 0 ? 0 : middle(i - 1) + 1) + "-" +
                                    std::to_string(i + 1 == peaks.size() ? UINT8_MAX : middle(i)));
  }
  return ranges;
}

}  // namespace frag
