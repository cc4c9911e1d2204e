// SPDX-License-Identifier: Apache-2.0
#include <tuple>

#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/metrics/assessment_report.h"

namespace frag::trainer {
namespace {

constexpr int kDecimals = 3;

std::string number_text(const std::optional<double>& number) {
  return number ? format_fixed(*number, kDecimals) : "-";
}

std::string interval_text(const std::optional<Interval>& interval) {
  if (!interval) return "";
  return "[" + format_fixed(interval->low, kDecimals) + ", " +
         format_fixed(interval->high, kDecimals) + "]";
}

using Row = std::vector<std::string>;

std::string text_of_table(const TextRows& rows) {
  TextTable table(rows.front());
  for (const Row& row : std::span(rows).subspan(1)) table.add(row);
  return table.text();
}

std::string format_confusion(const std::string& what, const Measures& measures,
                             const std::vector<std::string>& names) {
  TextRows rows{{what + ": true \\ predicted"}};
  for (std::size_t i = 0; i < names.size(); ++i) {
    rows.front().push_back(names[i]);
    rows.push_back({names[i]});
    for (const std::uint64_t count : measures.confusion[i])
      rows.back().push_back(format_count(count));
  }
  return text_of_table(rows);
}

}  // namespace

TextRows summary_rows(const Assessment& assessment, const std::optional<ClassAssessment>& baseline,
                      const std::string& unit) {
  TextRows rows{{"", "model", "95 % interval", "baseline", "95 % interval"}};
  const ClassAssessment other = baseline.value_or(ClassAssessment());
  const auto add_scores = [&](const std::string& prefix, const Scores& ours, const Scores& theirs) {
    rows.push_back({prefix + "accuracy", number_text(ours.measures.accuracy),
                    interval_text(ours.accuracy), number_text(theirs.measures.accuracy),
                    interval_text(theirs.accuracy)});
    rows.push_back({prefix + "macro F1", number_text(ours.measures.macro.f1),
                    interval_text(ours.macro_f1), number_text(theirs.measures.macro.f1),
                    interval_text(theirs.macro_f1)});
  };
  add_scores("", assessment.fragments, other.fragments);
  rows.push_back({"weighted F1", number_text(assessment.fragments.measures.weighted.f1), "",
                  number_text(other.fragments.measures.weighted.f1)});
  for (const TopK& top : assessment.top_k)
    rows.push_back({"top-" + std::to_string(top.k) + " accuracy", number_text(top.accuracy)});
  rows.push_back({"macro ROC AUC", number_text(assessment.roc_auc.macro)});
  rows.push_back({"weighted ROC AUC", number_text(assessment.roc_auc.weighted)});
  rows.push_back({"calibration error", number_text(assessment.calibration.error)});
  if (unit == "fragment") add_scores("source ", assessment.sources, other.sources);
  rows.push_back({"chance", number_text(assessment.fragments.measures.chance())});
  const std::size_t columns = baseline ? 5 : 3;
  for (Row& row : rows) row.resize(columns);
  return rows;
}

TextRows class_rows(const Assessment& assessment, const std::vector<std::string>& names,
                    const std::string& unit) {
  const Measures& measures = assessment.fragments.measures;
  TextRows rows{{"class", "precision", "recall", "F1", "ROC AUC", unit + "s"}};
  const auto add = [&](const std::string& name, const auto& one, const std::optional<double>& area,
                       std::uint64_t count) {
    const auto text = [count](double value) { return count > 0 ? number_text(value) : "-"; };
    rows.push_back({name, text(one.precision), text(one.recall), text(one.f1), number_text(area),
                    format_count(count)});
  };
  for (std::size_t i = 0; i < names.size(); ++i)
    add(names[i], measures.classes[i], assessment.roc_auc.classes[i], measures.classes[i].support);
  add("macro mean", measures.macro, assessment.roc_auc.macro, measures.count);
  add("weighted mean", measures.weighted, assessment.roc_auc.weighted, measures.count);
  return rows;
}

std::string format_assessment(const Assessment& assessment,
                              const std::optional<ClassAssessment>& baseline,
                              const std::vector<std::string>& names, const std::string& unit) {
  std::string text = text_of_table(summary_rows(assessment, baseline, unit)) + "\n" +
                     text_of_table(class_rows(assessment, names, unit)) + "\n" +
                     format_confusion(unit + "s", assessment.fragments.measures, names);
  if (unit == "fragment")
    text += "\n" + format_confusion("sources", assessment.sources.measures, names);
  return text;
}

}  // namespace frag::trainer
