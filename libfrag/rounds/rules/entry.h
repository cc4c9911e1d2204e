// SPDX-License-Identifier: Apache-2.0
//
// The entry of one rule in the catalog: its description, and how to make it.
#pragma once

#include <memory>
#include <vector>

#include "libfrag/rounds/rule.h"
#include "libfrag/rounds/rule_spec.h"

namespace frag::rounds {

struct RuleEntry {
  RuleInfo info;
  std::unique_ptr<Rule> (*make)(const RuleSpec& rule, const Step& step);
  // What the rule changes in local training; checks the job's local settings. nullptr: nothing.
  LocalPull (*pull)(const RuleSpec& rule, const TrainSpec& local) = nullptr;
};

// Each is defined in the file named after the rule (aeasgd and eamsgd in elastic.cc).
RuleEntry mean_entry();
RuleEntry fedavgm_entry();
RuleEntry fedadam_entry();
RuleEntry fedprox_entry();
RuleEntry diloco_entry();
RuleEntry median_entry();
RuleEntry trimmed_mean_entry();
RuleEntry norm_clip_entry();
RuleEntry async_entry();
RuleEntry fedbuff_entry();
RuleEntry downpour_entry();
RuleEntry aeasgd_entry();
RuleEntry eamsgd_entry();
RuleEntry adag_entry();
RuleEntry dynsgd_entry();

// Settings that several rules share.
RuleSetting by_fragments_setting();
RuleSetting rate_setting(double usual);
RuleSetting momentum_setting();

// The weights of the results, according to "by_fragments".
std::vector<double> weights_of(const RuleSpec& rule, const Step& step);

}  // namespace frag::rounds
