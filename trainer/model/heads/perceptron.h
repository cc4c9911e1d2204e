// SPDX-License-Identifier: Apache-2.0
//
// The multilayer perceptron that classifies a pixel, and the PCA of its inputs. Thread-safe.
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
  // Returns the class probabilities, [classes, pixels], for `planes` of [features, pixels].
  std::vector<float> probabilities(std::span<const float> planes) const;
  // Returns the most probable class for each row of [pixels, features].
  std::vector<std::uint8_t> classify(std::span<const float> rows) const;
};

inline constexpr std::int64_t kPerceptronWidth = 64;
inline constexpr std::size_t kPerceptronLayers = 3;
inline constexpr std::int64_t kPixelBatch = 256;  // pixels per training step of the perceptron

struct PerceptronSettings {
  std::size_t classes = 0;
  int steps = 0;
  // Per feature, the standard deviations of the normal noise that training adds. `noise` is
  // independent, in deviations of the feature; `drift` is one draw for all features, in their unit.
  std::vector<float> noise, drift;
  // Contrast augmentation: the first `responses` features are sign(x) log(1 + |x|), and training
  // multiplies x by a random factor whose logarithm has the standard deviation `gain`.
  std::size_t responses = 0;
  float gain = 0;
  std::uint64_t seed = 1;
};

// Trains on `rows`, [pixels, features], with at least one pixel. Throws Errc::interrupted.
Perceptron fit_perceptron(std::span<const float> rows, std::span<const std::uint8_t> labels,
                          const PerceptronSettings& settings);

// Fits a PCA to `rows`, [rows, width], after standardising them. Returns the layer from the
// original features to the first `components`, each with the standard deviation 1.
LinearHead fit_components(std::span<const float> rows, std::size_t width, std::int64_t components);

// Returns the layer's outputs, [rows, outputs], for [rows, features]. Suits many rows.
std::vector<float> apply_layer(const LinearHead& layer, std::span<const float> rows);

}  // namespace frag::trainer
