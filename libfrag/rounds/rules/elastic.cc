// SPDX-License-Identifier: Apache-2.0
//
// Elastic averaging (Zhang, Choromanska and LeCun 2015): worker and server each keep their own
// weights, and move towards each other after every `local.steps` batches (typically 32). C are the
// weights that the worker fetched, W its own:
//
//   E     = a (W - C)        with a = rho learning_rate
//   W'    = W - E            at the worker, which keeps W' and sends d = -E
//   C'[e] = C[e] - d[e]      at the server
//
// With `after`, W are the weights after the task's training; otherwise those before it, so that the
// centre learns of a window only one task later, and never of a worker's last one.
//
// In between, AEASGD trains with any optimizer, EAMSGD with Nesterov's momentum.
#include "libfrag/base/error.h"
#include "libfrag/rounds/rules/asynchronous.h"
#include "libfrag/rounds/rules/entry.h"

namespace frag::rounds {
namespace {

RuleSetting rho_setting() {
  return {"rho", 5, 1e-6, 1e6,
          "times local.learning_rate: how far worker and server move, as a fraction of at most 1"};
}

RuleSetting after_setting() {
  return {"after", 0, 0, 1, "1: compare worker and server after the training, not before", true};
}

std::unique_ptr<Rule> make_elastic(const RuleSpec&, const Step& step) {
  return make_one_result_rule(step, 1);
}

LocalPull elastic_pull(const RuleSpec& rule, const TrainSpec& local) {
  const double share = rule.setting("rho") * local.learning_rate;
  if (!(share > 0 && share <= 1)) {
    throw Error(Errc::bad_input, "rule \"" + rule.name +
                                     "\" moves by rho x learning_rate, which is " +
                                     Json(share).dump() + ": it must be above 0 and at most 1");
  }
  if (rule.name == "eamsgd" && local.optimizer != OptimiserKind::nesterov) {
    throw Error(
        Errc::bad_input,
        "rule \"eamsgd\" trains with Nesterov's momentum: set \"optimizer\" of \"local\" to "
        "\"nesterov\", or use the rule \"aeasgd\"");
  }
  return {.proximal = 0, .elastic = share, .elastic_after = rule.setting("after") > 0};
}

}  // namespace

RuleEntry aeasgd_entry() {
  return {{"aeasgd",
           "workers keep their own weights; worker and server move towards each other",
           Pace::results,
           {rho_setting(), after_setting()}},
          make_elastic,
          elastic_pull};
}

RuleEntry eamsgd_entry() {
  return {{"eamsgd",
           "aeasgd with Nesterov's momentum on the workers",
           Pace::results,
           {rho_setting(), after_setting()}},
          make_elastic,
          elastic_pull};
}

}  // namespace frag::rounds
