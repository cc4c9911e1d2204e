// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/object_measures.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"

namespace frag::trainer::studies {
namespace {

std::size_t column_named(const ObjectColumns& columns, const std::string& title,
                         const char* option) {
  std::vector<std::string> known = columns.titles();
  const auto place = static_cast<std::size_t>(std::ranges::find(known, title) - known.begin());
  const bool has_levels = known.size() > ObjectColumns::kOfShape;
  std::erase_if(known, [](const std::string& one) {
    return one == "x" || one == "y" || one == "touches_edge" || one == "weight";
  });
  if (std::ranges::contains(known, title)) return place;
  throw Error(
      Errc::usage,
      spelled(option) + ": " + in_quotes(title) + " is none of the columns " + join(known, ", ") +
          (has_levels
               ? ""
               : "; these results have no levels, so for those predict the image files again"));
}

}  // namespace

std::string ObjectQuestion::key() const {
  if (!has_column()) return kind == Kind::count ? "count_per_image" : "object_share";
  if (kind == Kind::h_score) return "h_score_" + title;
  if (among) return "positive_median_" + title;
  return (kind == Kind::median ? "median_"
                               : "above_" + shortest_text(static_cast<float>(threshold)) + "_") +
         title;
}

std::string ObjectQuestion::selection(const ObjectNames& names) const {
  if (says_positive)
    return names.channel(channel_of_column(title)) + "-positive " + names.objects();
  const std::string unit = ObjectNames::unit(title);
  return names.objects() + " with " + names.quantity(title) + " above " +
         shortest_text(static_cast<float>(threshold)) + (unit.empty() ? "" : " " + unit);
}

std::string ObjectQuestion::words(const ObjectNames& names) const {
  if (kind == Kind::count) return "number of " + names.objects() + " per image";
  if (kind == Kind::share) return "share of " + names.objects();
  if (kind == Kind::above) return "share of " + selection(names);
  if (kind == Kind::h_score) return "H-score of " + names.quantity(title);
  return "median " + names.quantity(title) + " of " +
         (among ? among->selection(names) : names.objects());
}

std::string ObjectQuestion::heading(const ObjectNames& names) const {
  if (says_positive) return selection(names) + " (%)";
  std::string text = words(names);
  text[0] = static_cast<char>(std::toupper(text[0]));
  const std::string unit = is_share() ? "%" : kind == Kind::median ? ObjectNames::unit(title) : "";
  return unit.empty() ? text : text + " (" + unit + ")";
}

std::vector<ObjectQuestion> questions_about(const ObjectColumns& columns,
                                            std::span<const std::string> medians,
                                            std::span<const std::string> thresholds,
                                            std::span<const std::string> of_positive) {
  std::vector<ObjectQuestion> all;
  const auto add = [&all](ObjectQuestion one) {
    if (std::ranges::count(all, one.key(), &ObjectQuestion::key) == 0)
      all.push_back(std::move(one));
  };
  for (const std::string& title : medians)
    add({ObjectQuestion::Kind::median, column_named(columns, title, "median"), title});
  for (const std::string& text : thresholds) {
    const std::size_t sign = text.rfind('=');
    const std::optional<double> number =
        sign == std::string::npos ? std::nullopt : parse_number(trimmed(text.substr(sign + 1)));
    if (!number || !std::isfinite(*number))
      throw Error(Errc::usage, "<above> is "_spelled + in_quotes(text) +
                                   "; give a column and a number, as in ratio_ch1=1.3");
    const std::string title(trimmed(std::string_view(text).substr(0, sign)));
    add({ObjectQuestion::Kind::above, column_named(columns, title, "above"), title, *number});
  }
  std::map<std::size_t, std::vector<double>> by_column;
  for (ObjectQuestion& one : all) {
    if (one.kind != ObjectQuestion::Kind::above) continue;
    by_column[one.column].push_back(one.threshold);
    const auto is_rival = [&](const ObjectQuestion& other) {
      return other.kind == one.kind &&
             channel_of_column(other.title) == channel_of_column(one.title);
    };
    one.says_positive = one.is_of_levels() && !one.title.starts_with("saturated_") &&
                        std::ranges::count_if(all, is_rival) == 1;
  }
  for (const auto& [column, grades] : by_column) {
    if (grades.size() == 3)
      add({ObjectQuestion::Kind::h_score, column, columns.titles()[column], 0, nullptr, grades});
  }
  if (of_positive.empty()) return all;
  if (thresholds.size() != 1)
    throw Error(Errc::usage, "<positive_median> needs exactly one <above>"_spelled);
  const auto among = std::make_shared<const ObjectQuestion>(all.back());
  for (const std::string& title : of_positive)
    add({ObjectQuestion::Kind::median, column_named(columns, title, "positive_median"), title, 0,
         among});
  return all;
}

void ObjectAnswers::add(const ObjectQuestion& question, const ObjectColumns& columns,
                        std::span<const double> row, double weight) {
  if (question.among && !(row[question.among->column] > question.among->threshold)) return;
  ++all_;
  if (!question.has_column()) return;
  constexpr double kMostlySaturated = 0.1;  // of its pixels
  const double value = row[question.column];
  const std::size_t of_saturation =
      question.is_of_levels() ? columns.saturation_of(question.column) : 0;
  const double saturated =
      of_saturation > 0 && of_saturation != question.column ? row[of_saturation] : 0;
  if (question.is_of_levels()) weight = 1;
  saturated_ += saturated > 0 ? 1 : 0;
  above_ += value > question.threshold ? 1 : 0;
  if (std::isnan(value)) {
    ++without_value_;
  } else if (weight > 0) {
    answers_.push_back(
        {value, weight, saturated >= kMostlySaturated && !question.title.starts_with("ring_")});
  }
}

void ObjectAnswers::add(const ObjectAnswers& more) {
  answers_.insert(answers_.end(), more.answers_.begin(), more.answers_.end());
  all_ += more.all_;
  above_ += more.above_;
  saturated_ += more.saturated_;
  without_value_ += more.without_value_;
}

double ObjectAnswers::value(const ObjectQuestion& question, double whole) const {
  if (!question.has_column()) return whole > 0 ? all_ / whole : NAN;
  return answers_.empty() ? NAN : value_of(question, answers_);
}

bool ObjectAnswers::is_clipped(const ObjectQuestion& question) const {
  constexpr double kNoticeable = 0.05;
  if (std::ranges::none_of(answers_, &Answer::is_clipped)) return false;
  std::vector<Answer> highest = answers_;
  for (Answer& one : highest) one.value = one.is_clipped ? HUGE_VAL : one.value;
  const double least = value_of(question, answers_);
  return value_of(question, std::move(highest)) - least >
         kNoticeable * (question.is_share() ? 1 : std::abs(least));
}

double ObjectAnswers::value_of(const ObjectQuestion& question, std::vector<Answer> answers) {
  const auto weight_above = [&answers](double threshold) {
    double sum = 0;
    for (const Answer& one : answers) sum += one.value > threshold ? one.weight : 0;
    return sum;
  };
  double whole = 0, below = 0, score = 0;
  for (const Answer& one : answers) whole += one.weight;
  if (question.kind == ObjectQuestion::Kind::above) return weight_above(question.threshold) / whole;
  for (const double grade : question.grades) score += 100 * weight_above(grade) / whole;
  if (question.kind == ObjectQuestion::Kind::h_score) return score;
  std::ranges::sort(answers, {},
                    [](const Answer& one) { return std::pair(one.value, one.weight); });
  auto middle = answers.begin();
  while ((below += middle->weight) < whole / 2) ++middle;
  return below == whole / 2 ? (middle[0].value + middle[1].value) / 2 : middle->value;
}

}  // namespace frag::trainer::studies
