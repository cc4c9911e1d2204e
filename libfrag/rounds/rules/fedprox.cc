// SPDX-License-Identifier: Apache-2.0
//
// FedProx (Li et al. 2020): the server takes the mean, and an extra term in the loss pulls workers
// back to the weights that they started from.
//
//   added to the worker's loss   mu/2 |W - W_start|^2
#include "libfrag/rounds/rules/entry.h"

namespace frag::rounds {

RuleEntry fedprox_entry() {
  return {
      {"fedprox",
       "the mean; workers are pulled back to the weights that they started from",
       Pace::rounds,
       {{"mu", 0.01, 0, 1000, "factor in mu/2 |W - W_start|^2, which workers add to their loss"},
        by_fragments_setting()}},
      mean_entry().make,
      [](const RuleSpec& rule, const TrainSpec&) {
        return LocalPull{.proximal = rule.setting("mu"), .elastic = {}};
      }};
}

}  // namespace frag::rounds
