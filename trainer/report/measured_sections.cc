// SPDX-License-Identifier: Apache-2.0
//
// The parts of a report about a measurement on a dataset.
#include <algorithm>
#include <cmath>

#include "libfrag/base/text.h"
#include "libfrag/export/fragment_table.h"
#include "libfrag/report/html.h"
#include "trainer/evaluation/metrics/assessment_report.h"
#include "trainer/evaluation/metrics/members.h"
#include "trainer/evaluation/trials.h"
#include "trainer/report/charts.h"
#include "trainer/report/figures.h"
#include "trainer/report/run_sections.h"

namespace frag::trainer {
namespace {

using Cells = std::vector<std::vector<std::string>>;

constexpr std::size_t kMostSourcesShown = 300;

std::string measure_text(double value) {
  return format_fixed(value, 3);
}

std::string html_rows(const std::string& caption, TextRows rows) {
  std::vector<std::string> headings = rows.front();
  for (std::string& heading : std::span(headings).subspan(1)) heading.insert(0, "#");
  if (headings.front().empty()) headings.front() = "measure";
  rows.erase(rows.begin());
  for (auto& row : rows) row.front() = html_text(row.front());
  return html_table(caption, headings, rows);
}

// Blue on the diagonal, orange elsewhere; opacity is the share of the row.
std::string heat_cell(std::uint64_t count, std::uint64_t row, bool hit) {
  const double share = row == 0 ? 0 : static_cast<double>(count) / static_cast<double>(row);
  return std::string("<span class=\"heat\" style=\"background:rgba(") +
         (hit ? "0,114,178," : "213,94,0,") + format_fixed(0.5 * share, 3) + ")\">" +
         format_count(count) + "</span>";
}

std::string matrix(const std::string& caption,
                   const std::vector<std::vector<std::uint64_t>>& confusion,
                   const std::vector<std::string>& names) {
  std::vector<std::string> headings{"true \\ predicted"};
  for (const std::string& name : names) headings.push_back("#" + name);
  Cells rows;
  for (std::size_t t = 0; t < names.size(); ++t) {
    std::uint64_t all = 0;
    for (const std::uint64_t count : confusion[t]) all += count;
    rows.push_back({html_text(names[t])});
    for (std::size_t p = 0; p < names.size(); ++p)
      rows.back().push_back(heat_cell(confusion[t][p], all, t == p));
  }
  return "<div class=\"matrix\">" + html_table(caption, headings, rows) + "</div>";
}

struct SourceLine {
  std::uint32_t source = 0;
  std::uint32_t truth = 0, called = 0;
  double right = 0;  // share of its fragments predicted correctly
  double sure = 0;   // mean probability of its class
  std::size_t fragments = 0;
};

// In the order of vote(): ascending by source number.
std::vector<SourceLine> source_lines(const Evaluation& evaluation) {
  const MeasuredSet set = set_of(evaluation.trial);
  const Probabilities rows(evaluation.trial.probabilities, set.classes);
  const SourceVotes votes = vote(set, rows);
  const std::vector<std::uint32_t> called = most_probable(rows);
  std::vector<SourceLine> lines;
  for (const auto& [source, places] : members_of(set.sources)) {
    SourceLine line{.source = source,
                    .truth = votes.truth[lines.size()],
                    .called = votes.predicted[lines.size()],
                    .fragments = places.size()};
    for (const std::uint32_t place : places) {
      line.right += called[place] == set.truth[place] ? 1 : 0;
      line.sure += rows.row(place)[set.truth[place]];
    }
    line.right /= static_cast<double>(places.size());
    line.sure /= static_cast<double>(places.size());
    lines.push_back(line);
  }
  return lines;
}

std::string anchor_of(std::uint32_t source) {
  return "source-" + std::to_string(source);
}

// The outline of a fragment in its source, which leads to the source in the table.
std::string place_in_source(const Catalog& catalog, std::uint32_t source, FragmentId id) {
  const Tiling& tiling = catalog.tiling(catalog.source_of(id));
  const TileAddress tile = catalog.locate(id).tile;
  const TilePlace place =
      place_of(tiling.width(), tiling.height(), catalog.angles()[tile.angle], tiling.frame(tile));
  std::string corners;
  for (const SourcePoint& corner : place.corners) {
    corners += format_fixed(static_cast<double>(corner.x) / double{kPositionUnit}, 0) + "," +
               format_fixed(static_cast<double>(corner.y) / double{kPositionUnit}, 0) + " ";
  }
  return "<a href=\"#" + anchor_of(source) + "\"><svg class=\"place\" viewBox=\"0 0 " +
         std::to_string(tiling.width()) + " " + std::to_string(tiling.height()) +
         "\" role=\"img\" aria-label=\"Its place in the source\"><polygon points=\"" + corners +
         "\"/></svg></a>";
}

std::string measures_section(const Report& report) {
  const Evaluation& evaluation = *report.evaluation;
  std::string html =
      "<h2>Measures</h2>\n<p>" + items_text(evaluation) + " of split \"" +
      html_text(evaluation.split) + "\", dataset <code>" +
      html_text(evaluation.dataset.substr(0, 12)) +
      "</code>. The intervals cover 95\u00a0% and are computed over specimens, because "
      "images of one specimen resemble each other.</p>\n";
  for (const std::string& note : evaluation.notes)
    html += "<p class=\"soft\">Note: " + html_text(note) + "</p>\n";
  const std::string& unit = evaluation.trial.unit;
  return html +
         html_rows("Per " + unit, summary_rows(evaluation.network, evaluation.baseline, unit)) +
         html_rows("Per class", class_rows(evaluation.network, report.card.classes, unit)) +
         "<h2>Calibration</h2>\n" +
         html_calibration_chart(
             "Accuracy by confidence; larger points stand for more items. On the dashed line, "
             "accuracy and confidence agree.",
             evaluation.network.calibration);
}

// Those that are not among the figures of the verdict.
std::string confusion_section(const Report& report) {
  const Evaluation& evaluation = *report.evaluation;
  const std::string& unit = evaluation.trial.unit;
  const bool is_joined = unit != evaluation.judged.unit;
  const bool is_drawn =
      evaluation.verdict.accuracy && report.card.classes.size() <= kMostMatrixClasses;
  std::string html;
  if (is_joined || !is_drawn) {
    html += matrix("Each " + unit + "; colours show shares of a row",
                   evaluation.network.fragments.measures.confusion, report.card.classes);
  }
  if (is_joined && !is_drawn) {
    html += matrix("Sources, by the sum of their fragments' probabilities",
                   evaluation.network.sources.measures.confusion, report.card.classes);
  }
  return html.empty() ? "" : "<h2>Confusion of " + unit + "s</h2>\n" + html;
}

std::string hardest_section(const Report& report) {
  const Trial& trial = report.evaluation->trial;
  const Probabilities rows(trial.probabilities, trial.classes.size());
  const std::vector<std::uint32_t> called = most_probable(rows);
  const auto& names = report.card.classes;
  std::string html =
      "<h2>The hardest fragments</h2>\n<p class=\"soft\">The fragments with the lowest probability "
      "for their own class. Colours show the evidence for the predicted class.</p>\n"
      "<div class=\"hard\">\n";
  for (const HardFragment& one : report.hardest) {
    const std::uint32_t truth = trial.truth[one.place];
    html += "<figure>" + html_zoomable(one.pixels, "A fragment of class " + names[truth]);
    if (one.evidence)
      html += html_zoomable(*one.evidence, "The evidence for class " + names[called[one.place]]);
    const auto probability = [&](std::uint32_t class_number) {
      return "<b>" + html_text(names[class_number]) + "</b> " +
             measure_text(rows.row(one.place)[class_number]) + "<br>";
    };
    html += "<figcaption>" + probability(truth) +
            (called[one.place] == truth ? "" : "predicted " + probability(called[one.place])) +
            html_text(trial.names[one.place]);
    if (!trial.ids.empty()) {
      const FragmentId id = trial.ids[one.place];
      html += ", id " + std::to_string(id) +
              place_in_source(*report.catalog, trial.sources[one.place], id);
    }
    html += "</figcaption></figure>\n";
  }
  return html + "</div>\n";
}

std::string sources_section(const Report& report) {
  std::vector<SourceLine> lines = source_lines(*report.evaluation);
  std::stable_sort(lines.begin(), lines.end(),
                   [](const SourceLine& a, const SourceLine& b) { return a.right < b.right; });
  const auto& names = report.card.classes;
  Cells rows;
  for (const SourceLine& line : lines) {
    if (rows.size() == kMostSourcesShown) break;
    const Source source = report.catalog->sources()[line.source];
    // If no groups were given, a source's group has its own name.
    const std::string group = source.group == source.name ? "" : ", group " + source.group;
    const std::string miss = line.called == line.truth ? "" : " class=\"bad\"";
    rows.push_back({"<span id=\"" + anchor_of(line.source) + "\">" +
                        html_text(source.name + group) + "</span>",
                    html_text(names[line.truth]),
                    "<span" + miss + ">" + html_text(names[line.called]) + "</span>",
                    html_bar(line.right) + " " + measure_text(line.right), measure_text(line.sure),
                    format_count(line.fragments)});
  }
  std::string html =
      "<h2>Sources</h2>\n" +
      html_table(
          "The worst sources first: share of fragments predicted correctly, and mean probability "
          "of their class",
          {"Source", "Class", "Predicted", "#Correct", "#Probability", "#Fragments"}, rows);
  if (lines.size() > rows.size())
    html += "<p class=\"soft\">and " + format_count(lines.size() - rows.size()) +
            " more with better results</p>\n";
  return html;
}

}  // namespace

std::string measured_sections(const Report& report) {
  const std::string html = measures_section(report) + confusion_section(report);
  return report.hardest.empty() ? html : html + hardest_section(report) + sources_section(report);
}

}  // namespace frag::trainer
