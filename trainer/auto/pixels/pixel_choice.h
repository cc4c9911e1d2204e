// SPDX-License-Identifier: Apache-2.0
//
// Fits perceptrons to a sample of pixels, and chooses their features by held-out images.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "trainer/evaluation/metrics/pixel_counts.h"
#include "trainer/model/heads/perceptron.h"
#include "trainer/model/pixels/filters.h"

namespace frag::trainer {

struct PixelSample {
  FilterBank filters;
  std::vector<std::size_t> patch_widths{};  // of each scale
  std::vector<double> rates{};              // per class: the share of its pixels that is drawn
  bool is_sparse = false;                   // the labels are strokes
  std::vector<float> rows{};                // [pixels, the filters and then each scale]
  std::vector<std::uint8_t> labels{};
  std::vector<std::uint32_t> folds{};

  std::size_t width() const;
};

// The share of each class to draw from this many labelled pixels. Rare classes get more than
// theirs.
std::vector<double> rates_of_classes(std::span<const double> labelled);

struct PixelCandidate {
  enum class Trust {
    levels,   // brightness and contrast are as in training
    filters,  // they vary
    patches,  // the filters serve only the edges
    shapes,   // brightness and contrast vary as widely as between microscopes
  };
  std::optional<std::size_t> scale{};  // absent: filters alone
  Trust trust = Trust::filters;
};

// Learns from all folds but that one. `effort` is the share of the usual steps.
Perceptron fit_candidate(const PixelSample& sample, const PixelCandidate& candidate,
                         std::optional<std::uint32_t> without, std::uint64_t seed,
                         double effort = 1);

// Something to choose, with what it made of each held-out fold.
using HeldOutCounts = std::vector<PixelCounts>;
double held_out_iou(const HeldOutCounts& folds, std::optional<std::uint32_t> without = {});
// One that stays unless another has a mean IoU that is higher by `lead`.
struct Favourite {
  std::size_t index = 0;
  double lead = 0;
};
// The index with the best mean IoU; the first among equals.
std::size_t best_of(std::span<const HeldOutCounts> all, Favourite favourite,
                    std::optional<std::uint32_t> without = {});

struct PixelContest {
  std::vector<PixelCandidate> candidates;
  std::vector<HeldOutCounts> counts;           // per candidate
  std::vector<std::vector<Perceptron>> heads;  // per candidate and held-out fold
  Favourite favourite{};                       // with strokes, the one that a Painter shows

  std::size_t best(std::optional<std::uint32_t> without = {}) const {
    return best_of(counts, favourite, without);
  }
  // The mean IoU that the filters lose if they cannot rely on brightness and contrast.
  double worth_of_levels() const;
};

// On all threads. There are at least two folds.
PixelContest try_candidates(const PixelSample& sample, std::uint32_t folds, std::uint64_t seed);

}  // namespace frag::trainer
