// SPDX-License-Identifier: Apache-2.0
//
// A network compared with its baseline on a sample that it was not trained on.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/fetching/access.h"
#include "trainer/evaluation/measures/assessment.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/evaluation/warnings.h"
#include "trainer/network/network.h"

namespace frag::trainer {

struct EvaluationRequest {
  std::string split = "test";
  std::optional<std::uint64_t> count = {};  // default: as many as there are, at most 3000
  std::uint64_t seed = 1;                   // for the sample and for the intervals' resampling
  // by_class, or none: classes as frequent as in the split.
  Balance balance = Balance::by_class;
  int views = 1;  // of each fragment, as in Network::probabilities
};

struct Evaluation {
  std::string split;
  std::string dataset;  // its id
  SampleSpec sample;    // what was drawn
  // The fragments, in draw order. Classes are those of the network; sources are indices into the
  // catalog, as image_of() gives them; groups are numbered by first appearance.
  MeasuredSet set;
  std::vector<FragmentId> ids;
  std::vector<float> probabilities;  // [fragments, classes] row by row
  Assessment network;
  // The nearest neighbour on mean and variance, trained on a sample of split "train" or of the
  // other folds of the same size, if available; absent if the dataset has neither.
  std::optional<ClassAssessment> baseline;
  SeenCounts seen;
  std::vector<std::string> warnings;  // differences of the input, and as in warnings.h
  std::vector<std::string> notes;     // what is no reason for doubt
  Verdict verdict;
};

// Draws the sample and measures. Classes are matched by name. Throws Errc::bad_input if the dataset
// has one that the network lacks.
Evaluation evaluate(Network& network, Access& access, const EvaluationRequest& request);

// Writes the notes and the warnings to standard error.
void print_remarks(const Evaluation& evaluation);

// docs/reference/evaluation.md describes the keys and the lines. The lines lack the verdict.
Json to_json(const Evaluation& evaluation, const ModelCard& card);
std::string format_evaluation(const Evaluation& evaluation, const ModelCard& card);

}  // namespace frag::trainer
