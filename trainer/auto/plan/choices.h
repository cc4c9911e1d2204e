// SPDX-License-Identifier: Apache-2.0
//
// Logs what `fragtrain auto` has found or decided, and why. Thread-safe.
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
  bool is_detail = false;  // log it as a detail, even if its topic is shown by default
};

// Logs `choice` as an event. One that concerns only the method is marked as a detail.
void tell_choice(const Choice& choice);

std::vector<Choice> choices_in(const Transcript& told);
Json to_json(const std::vector<Choice>& choices);

}  // namespace frag::trainer
