// SPDX-License-Identifier: Apache-2.0
//
// Scores of predicted classes, from counts alone: for fragments, or for sources. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

// 0 / 0 counts as 0: the precision of a class that was never predicted, the recall of one without
// members, the F1 of one with neither.
struct ClassMeasures {
  double precision = 0;       // share of the predictions of this class that are right
  double recall = 0;          // share of the members of this class that are found
  double f1 = 0;              // 2 * hits / (predictions + members), the harmonic mean
  std::uint64_t support = 0;  // members of this class
};

struct MeanMeasures {
  double precision = 0;
  double recall = 0;
  double f1 = 0;
};

struct Measures {
  std::uint64_t count = 0;
  double accuracy = 0;                                // share predicted correctly; 0 without items
  std::vector<std::vector<std::uint64_t>> confusion;  // [true class][predicted class]
  std::vector<ClassMeasures> classes;
  MeanMeasures macro;     // plain mean over the classes with support
  MeanMeasures weighted;  // weighted by support; its recall is the accuracy

  // The accuracy of guessing among the classes with support.
  double chance() const;
};

// `truth` and `predicted` are class numbers below `classes`, of equal length; otherwise throws
// Errc::internal.
Measures measure(std::span<const std::uint32_t> truth, std::span<const std::uint32_t> predicted,
                 std::size_t classes);

// Share of positions where both are equal; 0 without items.
double accuracy_of(std::span<const std::uint32_t> truth, std::span<const std::uint32_t> predicted);

// {"accuracy", "macro": {"precision", "recall", "f1"}, "weighted": {...}, "classes": [{"name",
// "precision", "recall", "f1", "support"}], "confusion"}
Json to_json(const Measures& measures, const std::vector<std::string>& names);

}  // namespace frag::trainer
