// SPDX-License-Identifier: Apache-2.0
//
// The measures that judge one task, with their words and records. verdict.h does all that is the
// same for every task, and takes the rest from here. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer {

struct TaskMeasures {
  const char* name;     // of the main score, as "balanced accuracy"
  const char* caption;  // of a chart of the main score

  // Adds scores and warnings to `verdict`, which has the counts of `trial`. All items need groups.
  void (*measure)(const Trial& trial, Verdict& verdict);
  // The main score of the model, and that of one class. Each is absent if it is untested.
  std::optional<Rating> (*score)(const Verdict& verdict);
  std::optional<Rating> (*class_score)(const ClassVerdict& one);
  // Grades a verdict, which must have a score that is better than chance.
  Grade (*grade)(const Verdict& verdict);

  // Sentences on what accuracy to expect, or why that is unknown. The first is the headline.
  std::vector<std::string> (*sentences)(const Verdict& verdict);
  // The few sentences of a summary, which has no table of the classes.
  std::vector<std::string> (*short_sentences)(const Verdict& verdict);
  // The table of the classes, then further paragraphs. Lines end in newlines; some may be empty.
  std::vector<std::string> (*details)(const Verdict& verdict);

  // The keys of the verdict's JSON that are specific to the task.
  Json (*keys)(const Verdict& verdict);
  // Selects, from the verdict's whole JSON `all`, the figures that a file of weights stores.
  Json (*figures)(const Verdict& verdict, const Json& all);
  // Restores a verdict from the `figures` of a file of weights. Errors begin with `what`.
  Verdict (*read)(const Json& figures, const std::vector<std::string>& classes,
                  const std::string& what);
  // The results as CSV, with a row per item.
  std::string (*table)(const Trial& trial, const Verdict& verdict);
};

const TaskMeasures& measures_of(Target target);

}  // namespace frag::trainer
