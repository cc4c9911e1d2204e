// SPDX-License-Identifier: Apache-2.0
//
// The parts of a run's page about the network and its training.
#include <cmath>

#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "trainer/report/charts.h"
#include "trainer/report/run_sections.h"

namespace frag::trainer {
namespace {

using HtmlRows = std::vector<std::vector<std::string>>;

std::vector<double> numbers_of(const HistoryColumn& column) {
  std::vector<double> numbers;
  for (const auto& value : column.values) numbers.push_back(value.value_or(0));
  return numbers;
}

// The columns whose names end with `ending`, at most four, as lines of a chart.
std::vector<ChartLine> lines_ending(const RunRecord& record, const std::string& ending) {
  std::vector<ChartLine> lines;
  for (const HistoryColumn& column : record.history) {
    if (!column.name.ends_with(ending) || lines.size() == 4) continue;
    bool any = false;
    for (const auto& value : column.values) any = any || value.has_value();
    if (!any) continue;
    // "val_loss" is "val"; "loss" alone is that of the training.
    const std::size_t end = column.name.find('_');
    lines.push_back(
        {end == std::string::npos ? "train" : column.name.substr(0, end), column.values});
  }
  return lines;
}

std::string history_table(const RunRecord& record) {
  std::vector<std::string> headings;
  for (const HistoryColumn& column : record.history) headings.push_back("#" + column.name);
  HtmlRows rows(record.history.front().values.size());
  for (const HistoryColumn& column : record.history) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const auto& value = column.values[i];
      rows[i].push_back(!value ? "" : format_fixed(*value, *value == std::floor(*value) ? 0 : 4));
    }
  }
  return "<details><summary>Every epoch</summary>\n" + html_table("history.csv", headings, rows) +
         "</details>\n";
}

}  // namespace

std::string settings_section(const Report& report) {
  std::string html;
  HtmlRows choices;
  for (const Json& choice : report.record.choices) {
    std::vector<std::string>& row = choices.emplace_back();
    for (const char* key : {"topic", "chosen", "reason"})
      row.push_back(html_text(json_get<std::string>(choice, key, "a choice")));
  }
  if (!choices.empty()) {
    html = "<h2>Choices that libfrag made</h2>\n<div class=\"choices\">" +
           html_table("How the model was made", {"Topic", "Chosen", "Reason"}, choices) +
           "</div>\n";
  }
  html += "<h2>Settings</h2>\n";
  const Json& run = report.record.run;
  for (const auto& [part, caption] :
       {std::pair{"settings", "How it was trained"}, {"results", "Results of the training"}}) {
    if (run.is_object() && run.contains(part) && run[part].is_object())
      html += html_key_table(caption, run[part]);
  }
  Json card = to_json_for_others(report.card);
  // Digests and hundreds of numbers, which only programs read.
  card.erase("textures");
  card.erase("verdict");
  if (card.contains("sources")) card["sources"] = Json(card["sources"]["count"]);
  for (const char* key : {"program", "parameters", "places"}) {
    if (run.is_object() && run.contains(key)) card[key] = run[key];
  }
  if (card.value("parameters", Json()).is_number_unsigned())
    card["parameters"] = format_count(card["parameters"].get<std::uint64_t>());
  return html + html_key_table("The network", card);
}

std::string curves_section(const RunRecord& record) {
  const HistoryColumn* epochs = record.column("epoch");
  if (epochs == nullptr || epochs->values.empty()) return "";
  const std::vector<double> places = numbers_of(*epochs);
  std::string html = "<h2>Learning curves</h2>\n<div class=\"pair\">";
  const std::vector<ChartLine> losses = lines_ending(record, "loss");
  if (!losses.empty())
    html += html_line_chart("Loss by epoch", places, losses, ChartRange::from_zero);
  const std::vector<ChartLine> accuracies = lines_ending(record, "accuracy");
  if (!accuracies.empty())
    html += html_line_chart("Accuracy by epoch", places, accuracies, ChartRange::share);
  return html + "</div>\n" + history_table(record);
}

const char* const kRunStyle = R"(
tbody th { overflow-wrap: anywhere; min-width: 8rem; }
.number .soft { display: block; font-size: .85rem; }
.heat { display: block; margin: -.3rem 0; padding: .3rem .4rem; }
.number .bar { width: 4rem; margin-right: .4rem; }
.matrix th, .matrix td { padding-right: .3rem; }
.hard { display: grid; gap: 1rem .8rem; }
.hard { grid-template-columns: repeat(auto-fill, minmax(8.5rem, 1fr)); }
.hard figure { margin: 0; }
.hard img { width: 100%; max-width: 10rem; image-rendering: auto; }
.hard figcaption { font-size: .82rem; line-height: 1.35; }
.place { display: block; width: 5rem; margin-top: .3rem; background: var(--track); }
.place polygon { fill: var(--bar); }
.hard b { color: var(--ink); font-weight: 600; }
)";

}  // namespace frag::trainer
