// SPDX-License-Identifier: Apache-2.0
//
// A run on one page: a self-contained HTML file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/image/image.h"
#include "trainer/evaluation/evaluation.h"
#include "trainer/evaluation/measures/class_intervals.h"
#include "trainer/reporting/run_record.h"

namespace frag::trainer {

// A fragment that the network classifies poorly.
struct HardFragment {
  std::size_t place = 0;  // index in the evaluation's sample
  Image pixels;           // RGB, 8 bits, at the size of a thumbnail
  // The same with the evidence for the predicted class; empty if the model has no maps.
  std::optional<Image> evidence;
};

// The measurements on a dataset.
struct MeasuredRun {
  Evaluation evaluation;
  std::vector<ClassIntervals> intervals;  // per class; empty with fewer than 2 groups
  std::vector<HardFragment> hardest;      // the hardest first
};

// The indices of the `most` fragments with the lowest probability for their own class, lowest
// first; earlier fragments first among equals.
std::vector<std::size_t> hardest_places(const Evaluation& evaluation, std::size_t most);

// Evaluates, then reads the hardest fragments from `access` again. Errors as evaluate().
MeasuredRun measure_run(Network& network, Access& access, const EvaluationRequest& request);

struct RunReport {
  std::string title;    // plain text
  std::string written;  // the day, or empty
  const ModelCard& card;
  const RunRecord& record;
  const MeasuredRun* measured = nullptr;  // null without a dataset
  const Catalog* catalog = nullptr;       // of the same dataset
};

// The HTML. It loads no resources, and all external text in it is escaped.
std::string write_run_report(const RunReport& report);

}  // namespace frag::trainer
