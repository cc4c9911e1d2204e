// SPDX-License-Identifier: Apache-2.0
//
// The head that gives a pixel its class, and the principal components that it reads. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "trainer/model/heads/view_head.h"

namespace frag::trainer {

// Linear layers with a ReLU between them.
struct Perceptron {
  std::vector<LinearHead> layers;

  std::size_t classes() const { return layers.back().bias.size(); }
  // From [features, pixels] to [classes, pixels].
  std::vector<float> probabilities(std::span<const float> planes) const;
  // The most probable class for each row of [pixels, features].
  std::vector<std::uint8_t> classify(std::span<const float> rows) const;
};

inline constexpr std::int64_t kPerceptronWidth = 64;
inline constexpr std::size_t kPerceptronLayers = 3;
inline constexpr std::int64_t kPixelBatch = 256;  // in each step of its training

struct PerceptronSettings {
  std::size_t classes = 0;
  int steps = 0;
  // What training adds to each feature, as deviations of normal noise: its own, in deviations of
  // that feature, and one that all features share, in their unit.
  std::vector<float> noise, drift;
  // The first features are sign(x) log(1 + |x|) of numbers x that grow with an image's contrast.
  // Training multiplies these x by a factor whose logarithm has this deviation.
  std::size_t responses = 0;
  float gain = 0;
  std::uint64_t seed = 1;
};

// `rows` is [pixels, features], with at least one pixel. Throws Errc::interrupted.
Perceptron fit_perceptron(std::span<const float> rows, std::span<const std::uint8_t> labels,
                          const PerceptronSettings& settings);

// The layer that gives the first principal components of standardised [rows, width], each with the
// deviation 1.
LinearHead fit_components(std::span<const float> rows, std::size_t width, std::int64_t components);

// As LinearHead::apply(), for many rows.
std::vector<float> apply_layer(const LinearHead& layer, std::span<const float> rows);

}  // namespace frag::trainer
