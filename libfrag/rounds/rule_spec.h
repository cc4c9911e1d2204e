// SPDX-License-Identifier: Apache-2.0
//
// The settings of rules. They are separate because both job_spec.h and rules/
// need them. Plain values; any thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/settings/train_spec.h"

namespace frag::rounds {

// A rule from rules/catalog.h with the values of its settings.
struct RuleSpec {
  std::string name = "mean";
  std::map<std::string, double> settings;

  bool operator==(const RuleSpec&) const = default;

  double setting(const std::string& key) const { return settings.at(key); }
};

// The setting for how many steps workers train one at a time.
inline constexpr const char* kWarmStart = "warm_start";

// When the server makes a step.
enum class Pace {
  rounds,   // when a round has its quorum: different parts, all trained from the same version
  results,  // when a fixed number of results is in, whichever versions they started from
};

struct RuleSetting {
  std::string key;
  double usual = 0;
  double least = 0;
  double most = 0;
  std::string meaning;
  // True for settings that 0.1.0 does not know. Their default is what it does, and is not written.
  bool newer = false;
};

struct RuleInfo {
  std::string name;
  std::string summary;
  Pace pace = Pace::rounds;
  std::vector<RuleSetting> settings;
};

// What a rule changes in a worker's training. W are the worker's weights, C those of its lease.
struct LocalPull {
  double proximal = 0;  // mu of mu/2 |W - C|^2, which is added to the loss (FedProx); 0: off
  // a of W -= a (W - C) for each task; the worker then keeps its W (AEASGD, EAMSGD).
  std::optional<double> elastic;
  bool elastic_after = false;  // after the training, instead of before
};

}  // namespace frag::rounds
