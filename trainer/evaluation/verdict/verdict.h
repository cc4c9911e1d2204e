// SPDX-License-Identifier: Apache-2.0
//
// What held-out predictions mean, for people who make images. Pure functions;
// docs/reference/evaluation.md states the rules and the keys.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/evaluation/verdict/findings.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

// `baseline` has a class per item; if it is empty, it is computed from the trial's moments. Throws
// Errc::internal if lengths differ or a class number is too large.
Verdict judge(const Trial& trial, std::span<const std::uint32_t> baseline = {});

// Ended lines of at most 80 columns.
std::string format_verdict(const Verdict& verdict);
Json to_json(const Verdict& verdict);

// A row per item. `group_names` is indexed by the numbers in Trial::groups; a group without a name
// is written as its number. What the trial does not know stays empty.
std::string held_out_csv(const Trial& trial, const Verdict& verdict,
                         const std::vector<std::string>& group_names);

}  // namespace frag::trainer
