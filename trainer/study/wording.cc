// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/wording.h"

#include <algorithm>
#include <ranges>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/cli/help.h"

namespace frag::trainer::studies {

namespace {

// For three significant digits.
int decimals_for(double value) {
  return value == 0
             ? 0
             : std::clamp(2 - static_cast<int>(std::floor(std::log10(std::abs(value)))), 0, 9);
}

}  // namespace

std::string title_of_measure(const Study& study, const StudyMeasure& measure) {
  const std::vector<std::string>& left_out = study.options.leave_out;
  const bool is_of_whole = !measure.size || measure.size == kNumberMeasure;
  if (measure.question) return measure.question->heading(study.names);
  std::string title = measure.words;
  title[0] = static_cast<char>(std::toupper(title[0]));
  if (measure.size && measure.words.starts_with('D')) title.insert(0, "Diameter ");
  if (measure.size == kNumberMeasure)
    title = measure.unit == "per_mm2" ? "Number per mm\u00b2" : "Number per megapixel";
  if (is_of_whole && !left_out.empty()) {
    title += " without " + listed_in_words(left_out);
  } else if (measure.size == kNumberMeasure) {
    title += " of image";
  }
  if (!measure.size) return title + " (%)";
  if (is_of_whole || measure.unit.empty()) return title;
  return title + " (" + (measure.unit == "um" ? kMicrometres : measure.unit) + ")";
}

std::string with_decimals(double value, int decimals) {
  if (std::isnan(value)) return "-";
  const std::string digits =
      decimals > 0 ? format_fixed(std::abs(value), decimals)
                   : format_count(static_cast<std::uint64_t>(std::llround(std::abs(value))));
  return (value < 0 ? "-" : "") + digits;
}

std::string shown_number(double value) {
  return with_decimals(value, std::isnan(value) ? 0 : decimals_for(value));
}

// Three digits of the largest mean, or more if another class or an interval would lose all of its.
int decimals_of_measure(const Study& study, const StudyMeasure& measure) {
  constexpr int kMostFurther = 3;
  double largest = 0, finest = HUGE_VAL;
  for (const StudyMeasure& one : study.measures) {
    if (one.key != measure.key || one.is_reported != measure.is_reported) continue;
    for (const StudyEstimate& mean : one.means) {
      largest = std::fmax(largest, mean.value);
      const double step = mean.interval ? mean.interval->high - mean.interval->low : mean.value;
      if (step > 0) finest = std::min(finest, step);
    }
  }
  if (largest == 0) return 0;
  const int least = decimals_for(shown_factor(measure) * largest);
  return std::clamp(decimals_for(shown_factor(measure) * std::min(finest, largest)) - 1, least,
                    least + kMostFurther);
}

std::string text_of_p(double p) {
  if (p < 0.001) return "<0.001";
  const std::string text = with_decimals(p, 3);
  return p < 0.05 && text == "0.050" ? "<0.050" : text;
}

std::string letter_of_panel(std::size_t number) {
  constexpr std::size_t kLetters = 26;
  return (number < kLetters ? "" : letter_of_panel(number / kLetters - 1)) +
         static_cast<char>('A' + number % kLetters);
}

std::string listed_in_words(std::vector<std::string> parts) {
  if (parts.size() < 2) return join(parts, "");
  const std::string last = parts.back();
  parts.pop_back();
  return join(parts, ", ") + " and " + last;
}

std::vector<MeasureKind> kinds_of_measures(const Study& study) {
  std::vector<MeasureKind> kinds;
  for (std::size_t m = 0; m < study.measures.size(); ++m) {
    if (!study.measures[m].is_reported) continue;
    if (kinds.empty() || study.measures[m].key != study.measures[kinds.back().front()].key)
      kinds.emplace_back();
    kinds.back().push_back(m);
  }
  return kinds;
}

std::vector<std::vector<std::string>> rows_of_measure(const Study& study,
                                                      const StudyMeasure& measure) {
  const int decimals = decimals_of_measure(study, measure);
  const auto shown = [&](double value) {
    return with_decimals(shown_factor(measure) * value, decimals);
  };
  std::vector<std::vector<std::string>> rows{{"condition", "mean", "95 % interval", "n"}};
  const auto add = [&](const std::string& name, const StudyEstimate& one) {
    rows.push_back(
        {name, shown(one.value),
         one.interval ? shown(one.interval->low) + " to " + shown(one.interval->high) : "none",
         format_count(one.specimens)});
  };
  if (!study.comparisons.empty()) rows[0].emplace_back("p");
  if (study.comparisons.size() > 1) rows[0].emplace_back("p (Holm)");
  for (std::size_t c = 0; c < study.conditions.size(); ++c)
    add(study.conditions[c].name, measure.means[c]);
  for (std::size_t i = 0; i < study.comparisons.size(); ++i) {
    const StudyDifference& one = measure.differences[i];
    add(study.comparisons[i].condition + " minus " + study.comparisons[i].reference, one);
    rows.back().insert(rows.back().end(), {text_of_p(one.p), text_of_p(one.p_of_holm)});
  }
  for (std::vector<std::string>& row : rows) row.resize(rows[0].size());
  return rows;
}

std::string advice_on_points(const Study& study) {
  if (!study.has_maps() || (study.model().separated && study.count.drawn == 0)) return "";
  const StudyCount& count = study.count;
  const std::string aim = "the mean of each condition uncertain by \u00b1" +
                          shortest_text(static_cast<float>(study.options.margin)) +
                          " percentage points";
  std::string text =
      count.corrects
          ? "The area fractions are corrected by " + count_of(count.named, "point") + ". "
          : "The area fractions are those of the maps, and no point count has corrected them. ";
  if (count.next < count.needed) {
    text += "Begin with about " + count_of(count.next, "point") +
            " in all. They show how many more it takes to leave " + aim + "; that may be up to " +
            format_count(count.needed) + ".";
  } else {
    text +=
        "With about " + count_of(count.needed, "point") + " in all, a count leaves " + aim + ".";
  }
  return text + " The variation among specimens adds to that, and only more specimens reduce it.";
}

// Beside a p-value, "untested" alone would seem to speak of a statistical test.
static std::string verdict_in_words(const StudyMeasure& measure) {
  return (measure.verdict == "untested" ? "accuracy " : "") + measure.verdict;
}

// A column for each class. The rows below the specimens have the mean and its interval.
static std::string table_of_specimens(const Study& study, const MeasureKind& kind) {
  const Condition& only = study.conditions.front();
  std::vector<std::vector<std::string>> rows{
      {printable(title_of_measure(study, study.measures[kind[0]]))}};
  for (const Specimen& one : only.specimens) rows.push_back({"  " + printable(one.name)});
  rows.insert(rows.end(), {{"mean"}, {"95 % interval"}});
  for (const std::size_t m : kind) {
    const StudyMeasure& one = study.measures[m];
    const int decimals = decimals_of_measure(study, one);
    auto row = rows.begin();
    row++->push_back(printable(study.class_name_if_needed(one)) + " (" + verdict_in_words(one) +
                     ")");
    for (const double value : only.values[m].values)
      row++->push_back(with_decimals(shown_factor(one) * value, decimals));
    const std::vector<std::string> mean = rows_of_measure(study, one)[1];
    row[0].push_back(mean[1]);
    row[1].push_back(mean[2]);
  }
  TextTable table(rows.front());
  for (auto& row : rows | std::views::drop(1)) table.add(std::move(row));
  return table.text();
}

static std::string table_of_conditions(const Study& study, const MeasureKind& kind) {
  const StudyMeasure& first = study.measures[kind.front()];
  std::vector<std::string> titles = rows_of_measure(study, first).front();
  titles[0] = "";
  TextTable table(titles);
  for (const std::size_t m : kind) {
    const StudyMeasure& one = study.measures[m];
    std::vector<std::vector<std::string>> rows = rows_of_measure(study, one);
    for (std::vector<std::string>& row : rows) row[0] = "  " + printable(row[0]);
    rows[0].assign(titles.size(), "");
    rows[0][0] = printable(study.class_name_if_needed(one)) + " (" + verdict_in_words(one) + ")";
    for (auto& row : rows | std::views::drop(study.class_name_if_needed(one).empty() ? 1 : 0))
      table.add(std::move(row));
  }
  return printable(title_of_measure(study, first)) +
         (study.class_name_if_needed(first).empty() ? ", " + verdict_in_words(first) : "") + "\n" +
         table.text();
}

std::string summary_of_study(const Study& study, const Transcript& told) {
  std::size_t images = 0;
  for (const Condition& one : study.conditions) images += one.images;
  std::string design = count_of(images, "image") + " of " +
                       count_of(study.measured_specimens(), "specimen") + " in " +
                       count_of(study.conditions.size(), "condition");
  for (const Event& one : told.events()) {
    if (one.notice.kind == "design_by_folders") design += "; " + one.notice.statement;
    if (one.notice.kind == "maybe_paired") design += "; " + one.text;
  }
  std::string text = cli::wrapped(printable(design) + ".", kTerminalWidth, 0, 0) + "\n\n";
  for (const MeasureKind& kind : kinds_of_measures(study)) {
    if (!study.measures[kind.front()].is_main) continue;
    text += (study.conditions.size() == 1 ? table_of_specimens : table_of_conditions)(study, kind);
    text += "\n";
  }
  if (study.count.drawn > 0)
    text += cli::wrapped(advice_on_points(study), kTerminalWidth, 0, 0) + "\n";
  return text;
}

}  // namespace frag::trainer::studies
