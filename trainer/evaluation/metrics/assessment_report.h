// SPDX-License-Identifier: Apache-2.0
//
// Measures as JSON and as text. docs/reference/outputs.md lists the keys.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/evaluation/metrics/assessment.h"

namespace frag::trainer {

// `names` are the class names, by number. The fragments' scores are at the top level; null stands
// for an undefined measure.
Json to_json(const Assessment& assessment, const std::vector<std::string>& names);
Json to_json(const ClassAssessment& assessment, const std::vector<std::string>& names);

// For terminals and pages; the first row has the headings. `unit` is that of the Trial.
using TextRows = std::vector<std::vector<std::string>>;
TextRows summary_rows(const Assessment& assessment, const std::optional<ClassAssessment>& baseline,
                      const std::string& unit);
TextRows class_rows(const Assessment& assessment, const std::vector<std::string>& names,
                    const std::string& unit);

// Tables of at most 80 columns, each line ended: the measures next to the baseline's, the classes,
// and the confusion matrices of the items and, if these are fragments, of sources.
std::string format_assessment(const Assessment& assessment,
                              const std::optional<ClassAssessment>& baseline,
                              const std::vector<std::string>& names,
                              const std::string& unit = "fragment");

}  // namespace frag::trainer
