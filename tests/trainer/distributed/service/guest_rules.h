// SPDX-License-Identifier: Apache-2.0
//
// Reads the table of rules that the pip worker must follow too.
#pragma once

#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "tests/support/source_file.h"

namespace frag::trainer {

inline std::vector<Json> guest_rules(const char* topic) {
  const Json all = parse_json(read_file(test::source_file("tests/worker/guest_rules.json")), topic);
  return all.at(topic).get<std::vector<Json>>();
}

}  // namespace frag::trainer
