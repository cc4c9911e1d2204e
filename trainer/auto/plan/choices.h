// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain auto` found or decided, and why. Any thread.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/events.h"
#include "libfrag/base/json.h"

namespace frag::trainer {

struct Choice {
  std::string topic;       // one word: "tile"
  std::string chosen;      // "128 px"
  std::string reason;      // "half of the usual shorter edge"
  bool is_detail = false;  // although its topic is usually shown
};

// What concerns only the method is told as a detail.
void tell_choice(const Choice& choice);

std::vector<Choice> choices_in(const Transcript& told);
Json to_json(const std::vector<Choice>& choices);

}  // namespace frag::trainer
