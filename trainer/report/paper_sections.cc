// SPDX-License-Identifier: Apache-2.0
//
// The parts of a report that a paper takes over: the table of rates, and the figures.
#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "trainer/report/figures.h"
#include "trainer/report/run_sections.h"

namespace frag::trainer {
namespace {

std::string estimate_cell(const Estimate& estimate) {
  return format_fixed(estimate.value, 3) + " <span class=\"soft\">[" +
         format_fixed(estimate.interval.low, 3) + ",\u00a0" +
         format_fixed(estimate.interval.high, 3) + "]</span>";
}

std::string rates_table(const Verdict& verdict) {
  std::vector<std::vector<std::string>> rows;
  for (const ClassVerdict& one : verdict.classes) {
    if (!one.rates) continue;
    rows.push_back({html_text(one.name), estimate_cell(one.rates->sensitivity),
                    estimate_cell(one.rates->specificity)});
    if (verdict.roc_auc) rows.back().push_back(one.roc_auc ? estimate_cell(*one.roc_auc) : "");
  }
  std::vector<std::string> headings{"Class", "#Sensitivity", "#Specificity"};
  if (verdict.roc_auc) headings.emplace_back("#ROC AUC");
  return html_table("Each class against all others, in " + count_of(verdict.items, verdict.unit) +
                        ", with 95\u00a0% intervals over " + count_of(verdict.groups, "specimen"),
                    headings, rows);
}

std::string what_figures_lack(const Report& report) {
  const std::size_t classes = report.verdict->classes.size();
  std::string text;
  if (classes > kMostMatrixClasses)
    text = "There are too many classes to draw their confusion matrix. ";
  if (report.trial == nullptr)
    return text + "ROC curves need each item's probabilities: measure on a dataset to get them.";
  if (classes > kMostCurves)
    text += "The curves are those of the " + format_count(kMostCurves) +
            " classes with the least area. ";
  return text +
         "The band of a curve joins the 95\u00a0% intervals of sensitivity and specificity at each "
         "threshold.";
}

}  // namespace

std::string paper_sections(const Report& report) {
  if (!report.verdict->accuracy) return "";
  std::string html = "<h2>Sensitivity and specificity</h2>\n" + rates_table(*report.verdict) +
                     "<h2>Plots for a paper</h2>\n<p class=\"soft\">" + what_figures_lack(report) +
                     "</p>\n<div class=\"drawn\">\n";
  for (const Figure& figure : draw_figures(*report.verdict, report.trial)) {
    html += "<figure>" + figure.svg + "<figcaption>" + html_text(figure.caption) +
            " <a download=\"" + figure.name + "\" href=\"data:image/svg+xml;base64," +
            base64(figure.file()) + "\">Save as SVG</a></figcaption></figure>\n";
  }
  return html + "</div>\n";
}

}  // namespace frag::trainer
