// SPDX-License-Identifier: Apache-2.0
//
// ADAG, accumulated gradient normalisation (Hermans, Spanakis and Moeckel 2017): each change is
// divided by the number of batches behind it, so that a longer window does not mean a larger step.
// The window is `local.steps` (typically 12).
//
//   C'[e] = C[e] - d[e] / window
#include "libfrag/base/error.h"
#include "libfrag/rounds/rules/asynchronous.h"
#include "libfrag/rounds/rules/entry.h"

namespace frag::rounds {

RuleEntry adag_entry() {
  return {{"adag", "each change divided by its number of batches", Pace::results, {}},
          [](const RuleSpec&, const Step& step) {
            return make_one_result_rule(step, static_cast<double>(step.window));
          },
          [](const RuleSpec&, const TrainSpec& local) {
            if (local.steps < 1) {
              throw Error(Errc::bad_input,
                          "rule \"adag\" divides by the number of batches: set \"steps\" of "
                          "\"local\", for example to 12");
            }
            return LocalPull{};
          }};
}

}  // namespace frag::rounds
