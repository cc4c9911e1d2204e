// SPDX-License-Identifier: Apache-2.0
#include "trainer/reporting/run_report.h"

#include <algorithm>
#include <map>
#include <numeric>

#include "libfrag/base/text.h"
#include "libfrag/pages/html.h"
#include "trainer/predicting/class_map.h"
#include "trainer/reporting/charts.h"
#include "trainer/reporting/run_sections.h"
#include "trainer/reporting/thumbnail.h"
#include "trainer/reporting/verdict_section.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kHardest = 24;
constexpr std::int64_t kHardestEdge = 160;  // longest edge of an image, pixels

// Sampling is a function of its spec, so a second read gives the fragments in the same order.
std::vector<HardFragment> read_hardest(Network& network, Access& access,
                                       const Evaluation& evaluation) {
  const std::vector<std::uint32_t> called =
      most_probable(Probabilities(evaluation.probabilities, evaluation.set.classes));
  FragmentSet set(network.input());
  std::vector<std::uint32_t> classes;
  std::map<std::size_t, Image> pictures;
  for (const std::size_t place : hardest_places(evaluation, kHardest)) pictures[place];
  std::size_t place = 0;
  access.read({.spec = evaluation.sample}, [&](const Fragment& fragment) {
    const auto wanted = pictures.find(place++);
    if (wanted == pictures.end()) return;
    wanted->second = thumbnail(fragment.pixels, kHardestEdge);
    set.add(fragment.pixels, fragment.class_number, fragment.source, fragment.id);
    classes.push_back(called[wanted->first]);
  });
  const ActivationMaps maps = network.activation(set, classes);
  std::map<std::size_t, Image> evidence;
  for (const auto& [one, pixels] : pictures) {
    if (maps.edge == 0) break;
    evidence[one] = with_evidence(pixels, maps, evidence.size(), class_colour(called[one]));
  }
  std::vector<HardFragment> hardest;
  for (const std::size_t one : hardest_places(evaluation, kHardest)) {
    hardest.push_back({one, std::move(pictures[one]), {}});
    if (maps.edge > 0) hardest.back().evidence = std::move(evidence[one]);
  }
  return hardest;
}

std::string headline(const RunReport& report) {
  std::string html = "<h1>" + html_text(report.title) + "</h1>\n<p class=\"soft\">Model <code>" +
                     html_text(report.card.model) + "</code> for " +
                     format_count(report.card.classes.size()) + " classes";
  if (!report.record.history.empty())
    html += ", " + count_of(report.record.history.front().values.size(), "epoch");
  if (!report.written.empty()) html += ", trained on " + html_text(report.written);
  html += "</p>\n";
  if (report.measured == nullptr) return html;
  const Evaluation& evaluation = report.measured->evaluation;
  return html + html_verdict_summary(evaluation.verdict, evaluation.warnings) +
         html_verdict_warnings(evaluation.verdict);
}

}  // namespace

std::vector<std::size_t> hardest_places(const Evaluation& evaluation, std::size_t most) {
  const Probabilities rows(evaluation.probabilities, evaluation.set.classes);
  std::vector<std::size_t> places(rows.size());
  std::iota(places.begin(), places.end(), std::size_t{0});
  std::stable_sort(places.begin(), places.end(), [&](std::size_t a, std::size_t b) {
    return rows.row(a)[evaluation.set.truth[a]] < rows.row(b)[evaluation.set.truth[b]];
  });
  places.resize(std::min(most, places.size()));
  return places;
}

MeasuredRun measure_run(Network& network, Access& access, const EvaluationRequest& request) {
  MeasuredRun run;
  run.evaluation = evaluate(network, access, request);
  const MeasuredSet& set = run.evaluation.set;
  run.intervals = class_intervals(
      set.truth, most_probable(Probabilities(run.evaluation.probabilities, set.classes)),
      set.groups, set.classes, request.seed);
  run.hardest = read_hardest(network, access, run.evaluation);
  return run;
}

std::string measure_text(double value) {
  return format_fixed(value, 3);
}

std::string with_interval(double value, const std::optional<Interval>& interval) {
  if (!interval) return measure_text(value);
  return measure_text(value) + " <span class=\"soft\">[" + measure_text(interval->low) + ",\u00a0" +
         measure_text(interval->high) + "]</span>";
}

std::string write_run_report(const RunReport& report) {
  std::string body = curves_section(report.record);
  if (report.measured != nullptr) {
    body += measures_section(report) + confusion_section(report) + hardest_section(report) +
            sources_section(report);
  } else {
    body +=
        "<p>This page has no measurements. To measure, add a dataset or a mirror after the "
        "run.</p>\n";
  }
  return html_page(report.title, std::string(kChartStyle) + kRunStyle, headline(report),
                   body + settings_section(report));
}

}  // namespace frag::trainer
