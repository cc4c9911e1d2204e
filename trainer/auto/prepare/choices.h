// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain auto` decided, and why. One thread at a time.
#pragma once

#include <cstdio>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

struct Choice {
  std::string topic;   // one word: "tile"
  std::string chosen;  // "128 px"
  std::string reason;  // "half of the usual shorter edge"
};

class Choices {
 public:
  // Each choice is printed to `out` at once, unless that is null.
  explicit Choices(std::FILE* out = nullptr) : out_(out) {}

  void add(Choice choice);
  const std::vector<Choice>& all() const { return all_; }

 private:
  std::FILE* out_;
  std::vector<Choice> all_;
};

Json to_json(const Choices& choices);

}  // namespace frag::trainer
