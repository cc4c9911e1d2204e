// SPDX-License-Identifier: Apache-2.0
//
// Measures of how probabilities rank classes and fragments. Pure functions; `truth` holds one class
// number below probabilities.classes() per row, otherwise they throw Errc::internal.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "trainer/evaluation/metrics/probabilities.h"

namespace frag::trainer {

// Share of fragments whose class is among the `k` most probable, in [0, 1]; 0 without fragments.
// Among equal probabilities the lower class number comes first, so k = 1 gives the accuracy of
// most_probable(). 1 for k >= classes.
double top_k_accuracy(std::span<const std::uint32_t> truth, const Probabilities& probabilities,
                      std::size_t k);

// The area under the receiver operating characteristic, each class against all others: the chance
// that a fragment of the class has a higher probability for it than a fragment of another class; a
// tie counts half. U / (positives * negatives) with U of Mann and Whitney (1947), Hanley and McNeil
// (1982).
struct RocAuc {
  std::vector<std::optional<double>> classes;  // nullopt without positives, or without negatives
  std::optional<double> macro;                 // mean over the classes with a value
  std::optional<double> weighted;              // the same, weighted by each class's fragments
};

RocAuc roc_auc(std::span<const std::uint32_t> truth, const Probabilities& probabilities);

}  // namespace frag::trainer
