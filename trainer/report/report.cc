// SPDX-License-Identifier: Apache-2.0
#include "trainer/report/report.h"

#include <algorithm>
#include <numeric>

#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/prediction/output/class_map.h"
#include "trainer/prediction/output/thumbnail.h"
#include "trainer/report/charts.h"
#include "trainer/report/run_sections.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kHardest = 24;
constexpr std::int64_t kHardestEdge = 160;  // longest edge of an image, pixels

std::vector<HardFragment> hardest_of(const Measurement& measured, Network& network) {
  const Trial& trial = measured.trial;
  const std::vector<std::uint32_t> called =
      most_probable(Probabilities(trial.probabilities, trial.classes.size()));
  std::vector<HardFragment> hardest;
  for (const std::size_t place : hardest_places(trial, kHardest)) {
    HardFragment one{place, thumbnail(measured.image_of(place), kHardestEdge), {}};
    const ActivationMaps maps = network.activation(
        measured.fragments.value().subset(std::array{static_cast<std::uint32_t>(place)}),
        std::array{called[place]});
    if (maps.edge > 0 && !network.card().pads)
      one.evidence =
          with_evidence(one.pixels, maps, 0, class_colours(network.card())[called[place]]);
    hardest.push_back(std::move(one));
  }
  return hardest;
}

std::string score_chart(const Verdict& verdict) {
  const std::optional<Rating> score = score_of(verdict);
  if (!score) return "";
  std::vector<ChartBar> bars{{"This model", score->value, score->interval}};
  if (verdict.baseline && verdict.baseline->value > verdict.chance)
    bars.push_back({"Colour alone", verdict.baseline->value, verdict.baseline->interval});
  if (verdict.accuracy_without_similar)
    bars.push_back({"Cautious", *verdict.accuracy_without_similar, std::nullopt});
  bars.push_back({"Guessing", verdict.chance, std::nullopt});
  return html_share_chart(
      std::string(measures_of(verdict.target).caption) + " The lines are 95\u00a0% intervals.",
      bars);
}

// With `doubts`, which are warnings about the test itself, it calls no result good.
std::string html_verdict_summary(const Verdict& verdict, const std::vector<std::string>& doubts) {
  const std::vector<std::string> sentences = verdict_sentences(verdict);
  const Grade grade = grade_of(verdict);
  const bool is_good = grade.is("good");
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
         score_chart(verdict) + (outlook.empty() ? "" : "<p>" + html_sentences(outlook) + "</p>\n");
}

// A classifier may have two sets of figures: those of its training, and those of a dataset.
std::string origin_of_figures(const Report& report) {
  if (report.card.verdict.is_null()) return "";
  if (report.tested_on.empty())
    return "<p class=\"soft\">These figures were measured when it was trained. To measure other "
           "images, add a dataset.</p>\n";
  const Verdict then = verdict_of_figures(report.card.verdict, report.card.classes, report.title);
  std::string text = "These figures are of " + report.tested_on + ".";
  if (const std::optional<Rating> score = score_of(then)) {
    text += std::string(" When it was trained, its ") + measures_of(then.target).name +
            " on held-out groups was " + percent_text(score->value) + ".";
  }
  for (const VerdictWarning& warning : then.warnings)
    text += " A warning of that time: " + warning.text;
  if (then.has_flawed_data && !then.warns_of("copies") && !then.warns_of("empty_class"))
    text += " Its training data had flaws.";
  return "<p class=\"soft\">" + html_sentences({text}) + "</p>\n";
}

std::string page_header(const Report& report) {
  std::string html = "<h1>" + html_text(report.title) + "</h1>\n<p class=\"soft\">Model <code>" +
                     html_text(report.card.model) + "</code> for " +
                     format_count(report.card.classes.size()) + " classes";
  if (const TaskFacts& task = task_of(report.card.target); task.has_maps)
    html += task.has_depths ? " of pixels, and their objects" : " of pixels";
  if (!report.record.history.empty())
    html += ", " + count_of(report.record.history.front().values.size(), "epoch");
  if (!report.record.day.empty()) html += ", weights written on " + html_text(report.record.day);
  html += ". Report of " + day_of(std::time(nullptr)) + ", by libfrag " FRAG_VERSION ".</p>\n";
  if (report.verdict == nullptr) return html;
  html += origin_of_figures(report);
  return html + html_verdict_summary(*report.verdict, report.evaluation != nullptr
                                                          ? report.evaluation->warnings
                                                          : std::vector<std::string>());
}

std::string place_figure(const Report& report, const WarningPlace& place) {
  constexpr std::int64_t kPlaceEdge = 384;
  const Image image = outlined(thumbnail(report.image_of(place.item), kPlaceEdge), place.box);
  return "<div class=\"cards large\"><figure>" + html_zoomable(image, place.name) +
         "<figcaption>The red line shows the place in " + html_text(place.name) +
         "</figcaption></figure></div>\n";
}

// Those of the verdict and of the report.
std::string warnings_section(const Report& report) {
  std::string html;
  const auto add = [&](const std::string& text) {
    html += "<p class=\"bad\">\u26a0 " + html_sentences({text}) + "</p>\n";
  };
  for (const VerdictWarning& warning : report.verdict->warnings) {
    add(warning.text);
    if (warning.place) html += place_figure(report, *warning.place);
  }
  std::ranges::for_each(report.warnings, add);
  return html.empty() ? "" : "<h2>Warnings</h2>\n" + html;
}

std::string verdict_sections(const Report& report) {
  if (report.verdict == nullptr) {
    return "<p>This page has no measurements. To measure, add a dataset or a mirror after the "
           "run.</p>\n";
  }
  if (task_of(report.verdict->target).has_maps)
    return warnings_section(report) + map_sections(report);
  return warnings_section(report) + item_sections(report) + paper_sections(report);
}

}  // namespace

std::string html_sentences(const std::vector<std::string>& sentences) {
  std::string html = html_text(join(sentences, " "));
  for (std::size_t at = html.find(" %"); at != std::string::npos; at = html.find(" %", at))
    html.replace(at, 1, "\u00a0");
  return html;
}

std::vector<std::size_t> hardest_places(const Trial& trial, std::size_t most) {
  const Probabilities rows(trial.probabilities, trial.classes.size());
  std::vector<std::size_t> places(rows.size());
  std::iota(places.begin(), places.end(), std::size_t{0});
  std::ranges::stable_sort(places, {}, [&](std::size_t i) { return rows.row(i)[trial.truth[i]]; });
  places.resize(std::min(most, places.size()));
  return places;
}

void add_measurement(Report& report, const Measurement& measured, Network& network,
                     const Catalog& catalog) {
  report.verdict = &measured.verdict;
  report.trial = &measured.judged;
  report.evaluation = &measured;
  report.tested_on = "the split " + in_quotes(measured.split) + " of the given dataset";
  report.catalog = &catalog;
  report.image_of = measured.image_of;
  if (measured.fragments) report.hardest = hardest_of(measured, network);
  if (measured.judged.unit == measured.trial.unit) return;
  report.image_of = [&measured](std::size_t item) {  // a source's first fragment stands for it
    const std::vector<std::uint32_t>& sources = measured.trial.sources;
    return measured.image_of(static_cast<std::size_t>(
        std::ranges::find(sources, measured.judged.sources[item]) - sources.begin()));
  };
}

std::string write_report(const Report& report) {
  std::string body = verdict_sections(report);
  if (report.evaluation != nullptr) body += measured_sections(report);
  body += report.more + curves_section(report.record) + methods_section(report) +
          settings_section(report);
  return html_page(report.title, std::string(kChartStyle) + kRunStyle + kItemStyle + kMapStyle,
                   page_header(report), body);
}

}  // namespace frag::trainer
