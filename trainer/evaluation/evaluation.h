// SPDX-License-Identifier: Apache-2.0
//
// The measures and the verdict of a trial. It knows no network.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "trainer/evaluation/metrics/assessment.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/evaluation/warnings.h"

namespace frag::trainer {

inline constexpr std::uint64_t kEvaluationSeed = 1;

struct Evaluation {
  std::string split;
  std::string dataset;  // its id
  Trial trial;          // of fragments in draw order, of images, or of groups
  Trial judged;         // the items of the verdict: by_source() of that
  Assessment network;
  std::optional<ClassAssessment> baseline;  // if the trial has one
  SeenCounts seen;
  std::vector<std::string> warnings;  // differences of the input, and as in warnings.h
  std::vector<std::string> notes;     // what is no reason for doubt
  Verdict verdict;
};

// `trial` has items, with their sources described. `seed` is for resampling.
Evaluation evaluate(Trial trial, SeenCounts seen, std::uint64_t seed);

// Tells the notes and the warnings as events.
void tell_remarks(const Evaluation& evaluation);

// docs/reference/outputs.md lists the keys. The lines lack the verdict.
Json to_json(const Evaluation& evaluation, const ModelCard& card);
std::string format_evaluation(const Evaluation& evaluation, const ModelCard& card);

// "90 fragments of 12 sources in 6 groups"
std::string items_text(const Evaluation& evaluation);

}  // namespace frag::trainer
