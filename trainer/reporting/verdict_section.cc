// SPDX-License-Identifier: Apache-2.0
#include "trainer/reporting/verdict_section.h"

#include "libfrag/base/text.h"
#include "libfrag/pages/html.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/reporting/charts.h"

namespace frag::trainer {
namespace {

// Keeps a number and its percent sign on one line.
std::string html_sentences(const std::vector<std::string>& sentences) {
  std::string html = html_text(join(sentences, " "));
  for (std::size_t at = html.find(" %"); at != std::string::npos; at = html.find(" %", at))
    html.replace(at, 1, "\u00a0");
  return html;
}

std::string accuracy_chart(const Verdict& verdict) {
  if (!verdict.accuracy) return "";
  std::vector<ChartBar> bars{{"This model", verdict.accuracy->value, verdict.accuracy->interval}};
  if (verdict.baseline)
    bars.push_back({"Colour alone", verdict.baseline->value, verdict.baseline->interval});
  bars.push_back({"Guessing", verdict.chance, std::nullopt});
  return html_share_chart("Balanced accuracy. The lines are 95\u00a0% intervals.", bars);
}

}  // namespace

std::string html_verdict_summary(const Verdict& verdict, const std::vector<std::string>& doubts) {
  const std::vector<std::string> sentences = accuracy_sentences(verdict);
  const Grade grade = grade_of(verdict);
  const bool is_good = grade.name == std::string_view("good");
  std::string headline;
  if (!is_good || doubts.empty()) {
    headline = std::string("<p class=\"verdict ") + (is_good ? "good" : "bad") + "\">" +
               grade.sentence + "</p>\n";
  }
  for (const std::string& doubt : doubts)
    headline += "<p class=\"verdict bad\">\u26a0 Warning: " + html_text(doubt) + "</p>\n";
  const std::vector<std::string> outlook = outlook_sentences(verdict);
  return headline + "<p class=\"verdict\">" + html_sentences({sentences.front()}) + "</p>\n<p>" +
         html_sentences({sentences.begin() + 1, sentences.end()}) + "</p>\n" +
         accuracy_chart(verdict) +
         (outlook.empty() ? "" : "<p>" + html_sentences(outlook) + "</p>\n");
}

std::string html_verdict_warnings(const Verdict& verdict) {
  std::string html;
  for (const VerdictWarning& warning : verdict.warnings) html += html_warning(warning.text);
  return html;
}

std::string html_warning(const std::string& text) {
  return "<p class=\"bad\">\u26a0 " + html_sentences({text}) + "</p>\n";
}

}  // namespace frag::trainer
