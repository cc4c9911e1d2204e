// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/pixel_choice.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "libfrag/base/progress.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/nn/network.h"

namespace frag::trainer {
namespace {

using Trust = PixelCandidate::Trust;

constexpr double kSampledPixels = 150'000;

// Strokes show few places, so they need more noise and fewer steps.
struct PixelRegime {
  int steps;
  float filter_noise, patch_noise;
};
constexpr PixelRegime kForMasks{1500, 0.2F, 0.3F}, kForStrokes{500, 0.5F, 0.7F};
constexpr float kDistrustedNoise = 1.5F, kContrastDrift = 0.2F, kBrightnessDrift = 0.7F;
constexpr float kWideContrastDrift = 0.7F, kWideBrightnessDrift = 1.5F;

struct PixelRows {
  std::vector<float> features;
  std::vector<std::uint8_t> labels;
};

// A small sample gets at most ten passes, but at least as many steps as strokes get.
double steps_for(const PixelRows& rows, const PixelRegime& regime) {
  constexpr double kMostPasses = 10;
  return std::clamp<double>(kMostPasses * static_cast<double>(rows.labels.size()) / kPixelBatch,
                            kForStrokes.steps, regime.steps);
}

template <class Wanted>
PixelRows rows_for(const PixelSample& sample, const PixelCandidate& candidate,
                   const Wanted& wanted) {
  const std::size_t filters = sample.filters.features(), width = sample.width();
  const std::span earlier = std::span(sample.patch_widths).first(candidate.scale.value_or(0));
  const std::size_t first = std::reduce(earlier.begin(), earlier.end(), filters);
  const std::size_t patches = candidate.scale ? sample.patch_widths[*candidate.scale] : 0;
  PixelRows rows;
  rows.features.reserve((filters + patches) *
                        static_cast<std::size_t>(std::ranges::count_if(sample.folds, wanted)));
  for (std::size_t i = 0; i < sample.labels.size(); ++i) {
    if (!wanted(sample.folds[i])) continue;
    const float* row = &sample.rows[i * width];
    rows.features.insert(rows.features.end(), row, row + filters);
    rows.features.insert(rows.features.end(), row + first, row + first + patches);
    rows.labels.push_back(sample.labels[i]);
  }
  return rows;
}

PixelCounts counts_in_fold(const PixelSample& sample, const PixelCandidate& candidate,
                           const Perceptron& head, std::uint32_t held) {
  const PixelRows rows =
      rows_for(sample, candidate, [&](std::uint32_t fold) { return fold == held; });
  PixelCounts counts(sample.rates.size());
  const std::vector<std::uint8_t> called = head.classify(rows.features);
  for (std::size_t i = 0; i < called.size(); ++i)
    counts.add(rows.labels[i], called[i], 1 / sample.rates[rows.labels[i]]);
  return counts;
}

}  // namespace

std::size_t PixelSample::width() const {
  return std::reduce(patch_widths.begin(), patch_widths.end(), filters.features());
}

std::vector<double> rates_of_classes(std::span<const double> labelled) {
  double sum = 0;
  for (const double pixels : labelled) sum += std::sqrt(pixels);
  std::vector<double> rates;
  for (const double pixels : labelled)
    rates.push_back(std::min(1.0, kSampledPixels / sum / std::sqrt(std::max(1.0, pixels))));
  return rates;
}

Perceptron fit_candidate(const PixelSample& sample, const PixelCandidate& candidate,
                         std::optional<std::uint32_t> without, std::uint64_t seed, double effort) {
  const PixelRows rows =
      rows_for(sample, candidate, [&](std::uint32_t fold) { return fold != without; });
  const PixelRegime& regime = sample.is_sparse ? kForStrokes : kForMasks;
  const bool drifts = candidate.trust != Trust::levels, is_wide = candidate.trust == Trust::shapes;
  PerceptronSettings settings{
      .classes = sample.rates.size(),
      .steps = static_cast<int>(effort * steps_for(rows, regime)),
      .noise =
          std::vector(sample.filters.features(),
                      candidate.trust == Trust::patches ? kDistrustedNoise : regime.filter_noise),
      .drift = {},
      .responses = sample.filters.responses(),
      .gain = is_wide  ? kWideContrastDrift
              : drifts ? kContrastDrift
                       : 0,
      .seed = seed};
  settings.noise.resize(rows.features.size() / rows.labels.size(), regime.patch_noise);
  settings.drift.resize(settings.noise.size());
  if (drifts)
    std::fill_n(&settings.drift[settings.responses], FilterBank::kBrightnesses,
                is_wide ? kWideBrightnessDrift : kBrightnessDrift);
  return fit_perceptron(rows.features, rows.labels, settings);
}

double held_out_iou(const HeldOutCounts& folds, std::optional<std::uint32_t> without) {
  PixelCounts sum(folds.front().classes());
  for (std::uint32_t fold = 0; fold < folds.size(); ++fold) {
    if (fold != without) sum.add(folds[fold]);
  }
  return sum.mean_iou();
}

std::size_t best_of(std::span<const HeldOutCounts> all, Favourite favourite,
                    std::optional<std::uint32_t> without) {
  const auto score = [&](const HeldOutCounts& one) {
    return held_out_iou(one, without) + (&one == &all[favourite.index] ? favourite.lead : 0);
  };
  return static_cast<std::size_t>(std::ranges::max_element(all, {}, score) - all.begin());
}

double PixelContest::worth_of_levels() const {
  const auto iou_of = [this](Trust trust) {  // those of the filters alone come first
    const auto found = std::ranges::find(candidates, trust, &PixelCandidate::trust);
    return held_out_iou(counts[static_cast<std::size_t>(found - candidates.begin())]);
  };
  return iou_of(Trust::levels) - iou_of(Trust::shapes);
}

PixelContest try_candidates(const PixelSample& sample, std::uint32_t folds, std::uint64_t seed) {
  std::vector<PixelCandidate> candidates{
      {{}, Trust::filters}, {{}, Trust::levels}, {{}, Trust::shapes}};
  const std::size_t of_preview = sample.patch_widths.empty() ? 0 : candidates.size();
  for (std::size_t scale = 0; scale < sample.patch_widths.size(); ++scale) {
    for (const Trust trust : {Trust::filters, Trust::levels, Trust::patches})
      candidates.push_back({scale, trust});
  }
  PixelContest contest{
      candidates,
      std::vector(candidates.size(), HeldOutCounts(folds, PixelCounts(sample.rates.size()))),
      std::vector(candidates.size(), std::vector<Perceptron>(folds)),
      {of_preview, sample.is_sparse ? kIouToStayWithStrokes : 0}};
  Progress progress("choose", candidates.size() * folds, "heads");
  side_by_side(candidates.size() * folds, [&](std::size_t i) {
    const std::size_t k = i / folds;
    const auto fold = static_cast<std::uint32_t>(i % folds);
    contest.heads[k][fold] = fit_candidate(sample, candidates[k], fold, seed);
    contest.counts[k][fold] = counts_in_fold(sample, candidates[k], contest.heads[k][fold], fold);
    progress.add(1);
  });
  return contest;
}

}  // namespace frag::trainer
