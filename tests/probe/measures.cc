// SPDX-License-Identifier: Apache-2.0
//
// Assesses predictions for measures_test.py, which compares the measures with numpy's. Reads a JSON
// array of cases from standard input:
//   {"classes", "seed", "truth": [...], "sources": [...], "groups": [...], "probabilities": [...]}
// Prints two assessments per case: one from the probabilities and, as "baseline", one from the
// predicted classes only.
#include <iostream>
#include <iterator>

#include "tests/probe/probe.h"
#include "trainer/evaluation/metrics/assessment_report.h"

using namespace frag;
using namespace frag::trainer;

namespace {

Json assess_case(const Json& one) {
  const MeasuredSet set{.classes = one["classes"],
                        .truth = one["truth"],
                        .sources = one["sources"],
                        .groups = one["groups"]};
  const auto rows = one["probabilities"].get<std::vector<float>>();
  const std::uint64_t seed = one["seed"];
  const Probabilities probabilities(rows, set.classes);
  std::vector<std::string> names;
  for (std::size_t i = 0; i < set.classes; ++i) names.push_back(std::to_string(i));
  Json json = to_json(assess(set, probabilities, seed), names);
  json["baseline"] = to_json(assess_classes(set, most_probable(probabilities), seed), names);
  return json;
}

}  // namespace

void probe::measures(const Words&) {
  const std::string text{std::istreambuf_iterator<char>(std::cin), {}};
  Json answers = Json::array();
  for (const Json& one : parse_json(text, "cases")) answers.push_back(assess_case(one));
  std::cout << answers << "\n";
}
