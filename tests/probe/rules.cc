// SPDX-License-Identifier: Apache-2.0
//
// Computes steps of the server for rules_test.py, which compares them with numpy's.
//
//   probe rules
//
// Reads the path of a JSON file per line from standard input, does that step, and prints "done".
// The file:
//   {"rule": {"name": ..., settings}, "nodes": 4, "window": 5, "threads": 2,
//    "base": FILE, "next": FILE, "memory": FILE or "", "next_memory": FILE,
//    "results": [{"file": FILE, "fragments": 600, "staleness": 0}, ...]}
#include <iostream>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/rounds/aggregate.h"
#include "libfrag/rounds/result_check.h"
#include "libfrag/rounds/rules/catalog.h"
#include "libfrag/weights/weights_reader.h"
#include "tests/probe/probe.h"

using namespace frag;
using namespace frag::rounds;

namespace {

void step_of(const std::string& file) {
  const Json json = parse_json(read_file(file), file);
  const auto text = [&](const char* key) { return json.at(key).get<std::string>(); };
  StepFiles files{text("base"), {}, text("next"), text("memory"), text("next_memory")};
  Step step;
  step.nodes = json.at("nodes").get<std::int64_t>();
  step.window = json.at("window").get<std::int64_t>();
  const TensorLayout layout = WeightsReader(files.base).layout();
  for (const Json& result : json.at("results")) {
    files.results.push_back(result.at("file").get<std::string>());
    const ResultCheck check = check_result(files.results.back(), layout);
    if (!check.fault.empty()) throw Error(Errc::bad_input, check.fault);
    step.contributions.push_back({.part = static_cast<std::int64_t>(step.contributions.size()),
                                  .fragments = result.at("fragments").get<std::int64_t>(),
                                  .staleness = result.at("staleness").get<std::int64_t>(),
                                  .norm = check.norm});
  }
  const auto rule = make_rule(rule_from_json(json.at("rule"), "rule"), step);
  aggregate(files, *rule, json.at("threads").get<std::size_t>());
}

}  // namespace

void probe::rules(const Words&) {
  for (std::string file; std::getline(std::cin, file);) {
    step_of(file);
    std::cout << "done" << std::endl;
  }
}
