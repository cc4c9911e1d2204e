// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/verdict.h"

#include <numeric>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/metrics/members.h"
#include "trainer/evaluation/verdict/item_measures.h"
#include "trainer/evaluation/verdict/map_measures.h"
#include "trainer/evaluation/verdict/object_measures.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

void check_trial(const Trial& trial) {
  const std::size_t items = trial.size(), classes = trial.classes.size();
  const auto require = [](bool fits) {
    if (!fits) throw Error(Errc::internal, "the parts of a trial do not fit its items and classes");
  };
  for (const std::size_t size :
       {trial.names.size(), trial.groups.size(), trial.folds.size(), trial.pixel_sizes.size(),
        trial.widths.size(), trial.baseline.size(), trial.ids.size(), trial.places.size(),
        trial.formats.size(), trial.sketches.size()})
    require(size == 0 || size == items);
  for (const std::size_t size : {trial.probabilities.size(), trial.with_half.size(),
                                 trial.by_image.size(), trial.without_similar.size()})
    require(size == 0 || size == items * classes);
  for (const Column& column : trial.columns)
    require(column.values.empty() || column.values.size() == items);
  for (const std::uint32_t label : trial.truth) require(label < classes);
  for (const Sketch& sketch : trial.sketches)
    require(sketch.empty() ||
            (sketch.size() == kSketchEdge * kSketchEdge && !trial.widths.empty()));
  require(trial.heights.size() == trial.widths.size());
  require(trial.moments.empty() || (items > 0 && trial.moments.size() % items == 0));
}

// It comes before the warnings of the measures. Unfamiliar images explain a result at chance, so
// they get the only one.
void warn_of_failure(const Trial& trial, Verdict& verdict) {
  const auto warn = [&](const char* kind, const std::string& text) {
    verdict.warnings.insert(verdict.warnings.begin(), {kind, text});
  };
  const std::optional<Rating> score = score_of(verdict);
  if (trial.is_foreign) {
    warn("unfamiliar",
         std::string(verdict.no_better_than_chance ? "The result is no better than chance. " : "") +
             "Many of these images are unlike the training images, so the verdict of the training "
             "does not hold for them. Train again with some like these.");
  } else if (score && verdict.no_better_than_chance) {
    warn("chance",
         "The result is no better than chance: guessing could have scored as well. Do not rely on "
         "this model. Check the labels.");
  }
}

Verdict judge_grouped(const Trial& trial) {
  Verdict verdict;
  verdict.target = trial.target;
  verdict.unit = trial.unit;
  verdict.items = trial.size();
  verdict.groups = members_of(trial.groups).size();
  for (const std::string& name : trial.classes) verdict.classes.push_back({.name = name});
  verdict.cross_validated = !trial.folds.empty();
  verdict.found_groups = trial.found_groups;
  verdict.unknown_specimens = trial.unknown_specimens;
  measures_of(trial.target).measure(trial, verdict);
  warn_of_failure(trial, verdict);
  return verdict;
}

// The weights of maps store their warnings for any front end, so those texts name no setting.
std::string setting_against(const VerdictWarning& warning, const Verdict& verdict) {
  if (verdict.maps && warning.kind == "shares") return " See <predict.points>."_spelled;
  return warning.kind == "partial" ? " See <auto.rest NAME>."_spelled : "";
}

std::string warning_lines(const Verdict& verdict) {
  std::string text;
  for (const VerdictWarning& warning : verdict.warnings)
    text += lines_of({"Warning: " + warning.text + setting_against(warning, verdict)});
  return text;
}

Json warning_json(const VerdictWarning& warning) {
  Json json{{"kind", warning.kind}, {"text", warning.text}};
  if (warning.kind == "column") json["column"] = warning.column;
  if (!warning.also.empty()) json["also"] = warning.also;
  if (warning.place) json["place"] = {{"name", warning.place->name}, {"box", warning.place->box}};
  if (!warning.finding.empty())
    json.update({{"finding", warning.finding}, {"advice", warning.advice}});
  if (warning.crop) json["crop"] = *warning.crop;
  return json;
}

}  // namespace

const TaskMeasures& measures_of(Target target) {
  if (target == Target::object) return of_objects::kMeasures;
  return target == Target::pixel ? of_pixels::kMeasures : of_items::kMeasures;
}

Verdict judge(const Trial& trial) {
  check_trial(trial);
  if (!trial.groups.empty()) return judge_grouped(trial);
  Trial grouped = trial;
  grouped.groups.resize(trial.size());
  std::iota(grouped.groups.begin(), grouped.groups.end(), 0U);
  return judge_grouped(grouped);
}

std::optional<Rating> score_of(const Verdict& verdict) {
  return measures_of(verdict.target).score(verdict);
}

Grade grade_of(const Verdict& verdict) {
  if (!score_of(verdict)) return {"unknown", "It is not known how good this classifier is."};
  if (verdict.no_better_than_chance) return {"chance", "The result is no better than chance."};
  return measures_of(verdict.target).grade(verdict);
}

std::vector<std::string> verdict_sentences(const Verdict& verdict) {
  return measures_of(verdict.target).sentences(verdict);
}

std::string format_summary(const Verdict& verdict) {
  return lines_of({"Verdict: " + grade_of(verdict).sentence}) +
         lines_of(measures_of(verdict.target).short_sentences(verdict)) + warning_lines(verdict);
}

std::string format_classes(const Verdict& verdict) {
  const std::vector<std::string> parts = measures_of(verdict.target).details(verdict);
  return parts.empty() ? "" : parts.front();
}

std::optional<double> probability_to_check(const Verdict& verdict) {
  if (!verdict.answerable || !verdict.accuracy) return std::nullopt;
  if (verdict.answerable->least_probability) return verdict.answerable->least_probability;
  const bool misses_target = verdict.accuracy->interval.high < verdict.answerable->target_accuracy;
  return misses_target ? std::optional(2.0) : std::nullopt;
}

std::string format_verdict(const Verdict& verdict) {
  std::vector<std::string> parts = measures_of(verdict.target).details(verdict);
  parts.insert(parts.begin(), "Verdict\n" + lines_of({grade_of(verdict).sentence}) +
                                  lines_of(verdict_sentences(verdict)));
  parts.push_back(warning_lines(verdict));
  std::erase(parts, "");
  return join(parts, "\n");
}

Json to_json(const Verdict& verdict) {
  Json json = measures_of(verdict.target).keys(verdict);
  json["groups"] = verdict.groups;
  json["cross_validated"] = verdict.cross_validated;
  json["grade"] = grade_of(verdict).name;
  json["headline"] = grade_of(verdict).sentence;
  json["summary"] = verdict_sentences(verdict);
  json["warnings"] = Json::array();
  for (const VerdictWarning& warning : verdict.warnings)
    json["warnings"].push_back(warning_json(warning));
  return json;
}

Json figures_of(const Verdict& verdict) {
  return measures_of(verdict.target).figures(verdict, to_json(verdict));
}

Verdict verdict_of_figures(const Json& figures, const std::vector<std::string>& classes,
                           const std::string& what) {
  const std::string key = what + ": key \"verdict\"";
  const auto unit = json_get<std::string>(figures, "unit", key);
  const Target target = target_of_unit(unit);
  Verdict verdict = measures_of(target).read(figures, classes, key);
  verdict.target = target;
  if (task_of(target).unit.empty()) verdict.unit = unit;
  verdict.groups = json_get<std::size_t>(figures, "groups", key);
  verdict.cross_validated = json_get<bool>(figures, "cross_validated", key);
  return verdict;
}

std::string trial_csv(const Trial& trial, const Verdict& verdict) {
  return measures_of(trial.target).table(trial, verdict);
}

}  // namespace frag::trainer
