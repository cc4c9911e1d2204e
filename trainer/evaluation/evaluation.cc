// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/evaluation.h"

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/metrics/assessment_report.h"
#include "trainer/evaluation/trials.h"
#include "trainer/evaluation/warnings.h"

namespace frag::trainer {

Evaluation evaluate(Trial trial, SeenCounts seen, std::uint64_t seed) {
  const MeasuredSet set = set_of(trial);
  Evaluation evaluation;
  evaluation.network = assess(set, Probabilities(trial.probabilities, set.classes), seed);
  if (!trial.baseline.empty()) evaluation.baseline = assess_classes(set, trial.baseline, seed);
  evaluation.warnings = evaluation_warnings(set, trial.classes, seen, trial.unit);
  if (seen.only_files && seen.not_trained > 0) {
    evaluation.notes.emplace_back(
        "the recipe prepares pixels otherwise than in training, so a training image that was saved "
        "again in another format is not recognised");
  }
  evaluation.judged = by_source(trial);
  evaluation.verdict = judge(evaluation.judged);
  warn_if_seen(evaluation.verdict, seen);
  evaluation.trial = std::move(trial);
  evaluation.seen = std::move(seen);
  return evaluation;
}

void tell_remarks(const Evaluation& evaluation) {
  tell_notes(evaluation.notes);
  for (const std::string& warning : evaluation.warnings) tell_warning(warning);
}

Json to_json(const Evaluation& evaluation, const ModelCard& card) {
  Json json = {{"model", card.model},
               {"dataset", evaluation.dataset},
               {"split", evaluation.split},
               {"unit", evaluation.trial.unit},
               {"fragments", evaluation.trial.truth.size()},
               {"sources", evaluation.network.sources.measures.count},
               {"groups", evaluation.network.groups},
               {"warnings", evaluation.warnings}};
  json.update(to_json(evaluation.network, card.classes));
  json["baseline"] =
      evaluation.baseline ? to_json(*evaluation.baseline, card.classes) : Json(nullptr);
  json["notes"] = evaluation.notes;
  json["seen"] = {{"trained", evaluation.seen.trained},
                  {"not_trained", evaluation.seen.not_trained},
                  {"cannot_tell", evaluation.seen.cannot_tell},
                  {"validated", evaluation.seen.validated}};
  json["verdict"] = to_json(evaluation.verdict);
  return json;
}

std::string format_evaluation(const Evaluation& evaluation, const ModelCard& card) {
  const std::string& unit = evaluation.trial.unit;
  std::string text = card.model + " on split \"" + evaluation.split +
                     "\": " + items_text(evaluation) + "\nintervals are over specimens";
  if (evaluation.baseline) text += "; the baseline knows only mean and variance";
  if (!evaluation.baseline && unit == "fragment")
    text += "\nno baseline of mean and variance: the dataset has no split \"train\"";
  return text + "\n\n" +
         format_assessment(evaluation.network, evaluation.baseline, card.classes, unit);
}

std::string items_text(const Evaluation& evaluation) {
  const std::string& unit = evaluation.trial.unit;
  std::string text = count_of(evaluation.trial.truth.size(), unit);
  if (unit == "fragment")
    text += " of " + count_of(evaluation.network.sources.measures.count, "source");
  return unit == "group" ? text : text + " of " + count_of(evaluation.network.groups, "specimen");
}

}  // namespace frag::trainer
