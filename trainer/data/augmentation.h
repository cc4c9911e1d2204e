// SPDX-License-Identifier: Apache-2.0
//
// Augmentation: random changes to fragments during training. Pure functions of their seeds; safe to
// call from any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libfrag/image/geometry/angle.h"
#include "libfrag/image/image.h"

namespace frag::trainer {

// The eight symmetries of the square. They are exact: no pixel is interpolated. Bits:
inline constexpr std::uint8_t kMirrorX = 1;    // x -> edge - 1 - x
inline constexpr std::uint8_t kMirrorY = 2;    // y -> edge - 1 - y
inline constexpr std::uint8_t kTranspose = 4;  // x and y swapped, before mirroring

struct Augmentation {
  bool mirror = false;  // swap left and right, with probability 1/2
  bool turns = false;   // one of the eight symmetries, for images without an "up"
  bool rotate = false;  // any angle, rendered from the source, or on an object's ground
  // Strengths refer to a range of levels: 255, or for 16 bits four standard deviations of the
  // fragment.
  double light = 0;  // contrast factor in 1 +- light, brightness shift up to +-light * range / 2
  double blur = 0;   // Gaussian, deviation in [0, blur] pixels of the network's input
  double noise = 0;  // normal noise per value, deviation in [0, noise * range]
  // Each channel's optical density is multiplied by a factor of its own in 1 +- colour, like a
  // stain that is stronger or weaker. Only for colour images.
  double colour = 0;
  // The optical densities are mixed by a random matrix, as the stains and scanners of laboratories
  // differ (Tellez et al. 2019). This is the deviation of each channel's factor. Only for colour
  // images.
  double stain = 0;
  // The probability of a grey rectangle over 2 to 33 % of the fragment (Zhong et al., "Random
  // erasing data augmentation", 2020).
  double erase = 0;
  double shift = 0;  // a whole number: the most pixels that a fragment moves in each direction
  // Mirrors a fragment every second time that it trains, so that it is seen in both ways sooner
  // (Jordan 2024).
  bool alternate = false;
  // Another setting of the detector: the logarithm of the contrast's factor has this deviation.
  // Levels of 8 bits also change their gamma and their brightness.
  double contrast = 0;
  // A worse image: every fourth fragment is blurred by up to twice this many pixels, and every
  // fourth gets noise of up to a tenth of this share of the range.
  double degrade = 0;
  // With `rotate`, for a network of pixels: the most that the logarithm of the magnification
  // varies.
  double zoom = 0;

  bool changes_pixels() const {
    return light > 0 || blur > 0 || noise > 0 || colour > 0 || stain > 0 || erase > 0 ||
           shift > 0 || contrast > 0 || degrade > 0;
  }
  bool operator==(const Augmentation&) const = default;
};

// Parses comma-separated words, with an optional strength after a colon: "turns",
// "mirror,light:0.3,noise", "none". Default strengths: light 0.2, blur 1, noise 0.05, colour 0.2,
// stain 0.15, erase 0.25, shift 2, contrast 0.7, degrade 1, zoom 0.5. Throws Errc::usage that
// lists the words.
Augmentation parse_augmentation(std::string_view text);

// The inverse of parse_augmentation, with every strength stated; "none" if nothing is on.
std::string to_text(const Augmentation& augmentation);

// The seed for the fragment at `position` of an epoch.
std::uint64_t augmentation_seed(std::uint64_t seed, std::int64_t epoch, std::uint64_t position);

// A random symmetry; 0 if neither `mirror` nor `turns` is on.
std::uint8_t drawn_symmetry(const Augmentation& augmentation, std::uint64_t seed);

// For `rotate`, if the fragment is a whole image.
Angle drawn_angle(std::uint64_t seed);

// For `alternate`: the symmetry of a fragment that has trained `visits` times.
std::uint8_t alternating_symmetry(std::uint64_t seed, std::uint64_t fragment, std::uint64_t visits);

// Moved to the right and down. The gap is filled with the mirror image of what borders on it.
Image shifted(const Image& pixels, std::int64_t right, std::int64_t down);

// Shifts, then applies colour, stain, blur, degrade, contrast, light and noise, as a stain and then
// a camera would; erases last.
void change_pixels(Image& pixels, const Augmentation& augmentation, std::uint64_t seed);

}  // namespace frag::trainer
