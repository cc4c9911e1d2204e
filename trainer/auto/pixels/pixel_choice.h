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
  std::vector<float> rows{};                // [pixels, width()]: filters, then each scale
  std::vector<std::uint8_t> labels{};
  std::vector<std::uint32_t> folds{};

  std::size_t width() const;
};

// The share of each class's `labelled` pixels to draw for a sample. It is higher for rare classes.
std::vector<double> rates_of_classes(std::span<const double> labelled);

// A head to try: which features it reads, and how training perturbs them.
struct PixelCandidate {
  enum class Trust {
    levels,   // brightness and contrast are as in training
    filters,  // brightness and contrast vary moderately
    patches,  // the filters get much noise, so the encoder decides all but the edges
    shapes,   // brightness and contrast vary as widely as between microscopes
  };
  std::optional<std::size_t> scale{};  // index of the encoder's scale; absent: filters alone
  Trust trust = Trust::filters;
};

// Trains a head on all folds except `without`. `effort` multiplies the default number of steps.
Perceptron fit_candidate(const PixelSample& sample, const PixelCandidate& candidate,
                         std::optional<std::uint32_t> without, std::uint64_t seed,
                         double effort = 1);

// The confusion matrix of one candidate on each held-out fold.
using HeldOutCounts = std::vector<PixelCounts>;
double held_out_iou(const HeldOutCounts& folds, std::optional<std::uint32_t> without = {});
// The candidate that is chosen unless another's mean IoU is higher by more than `lead`.
struct Favourite {
  std::size_t index = 0;
  double lead = 0;
};
// The index of the best mean IoU outside the fold `without`, favouring `favourite`, then the first.
std::size_t best_of(std::span<const HeldOutCounts> all, Favourite favourite,
                    std::optional<std::uint32_t> without = {});

struct PixelContest {
  std::vector<PixelCandidate> candidates;
  std::vector<HeldOutCounts> counts;           // per candidate
  std::vector<std::vector<Perceptron>> heads;  // per candidate and held-out fold
  Favourite favourite{};  // with strokes, the candidate of the Painter's preview

  std::size_t best(std::optional<std::uint32_t> without = {}) const {
    return best_of(counts, favourite, without);
  }
  // The mean IoU that the filters lose if they cannot rely on brightness and contrast.
  double worth_of_levels() const;
};

// Cross-validates every candidate head on `sample`, in parallel. `folds` is at least 2.
PixelContest try_candidates(const PixelSample& sample, std::uint32_t folds, std::uint64_t seed);

}  // namespace frag::trainer
