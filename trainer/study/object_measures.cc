// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/object_measures.h"

#include <algorithm>
#include <cmath>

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
  if (kind == Kind::count) return "count_per_image";
  if (among) return "positive_median_" + title;
  return (kind == Kind::median ? "median_"
                               : "above_" + shortest_text(static_cast<float>(threshold)) + "_") +
         title;
}

std::string ObjectQuestion::words() const {
  if (kind == Kind::count) return "count per image";
  if (among)
    return "median of " + title + " among those with " + among->title + " above " +
           shortest_text(static_cast<float>(among->threshold));
  return kind == Kind::median
             ? "median of " + title
             : "share with " + title + " above " + shortest_text(static_cast<float>(threshold));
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
    add({ObjectQuestion::Kind::median, column_named(columns, title, "--median"), title});
  for (const std::string& text : thresholds) {
    const std::size_t sign = text.rfind('=');
    const std::optional<double> number =
        sign == std::string::npos ? std::nullopt : parse_number(trimmed(text.substr(sign + 1)));
    if (!number || !std::isfinite(*number))
      throw Error(Errc::usage, spelled("--above") + " is " + in_quotes(text) +
                                   "; give a column and a number, as in ratio_ch1=1.3");
    const std::string title(trimmed(std::string_view(text).substr(0, sign)));
    add({ObjectQuestion::Kind::above, column_named(columns, title, "--above"), title, *number});
  }
  if (of_positive.empty()) return all;
  if (thresholds.size() != 1)
    throw Error(Errc::usage,
                spelled("--positive-median") + " needs exactly one " + spelled("--above"));
  const auto among = std::make_shared<const ObjectQuestion>(all.back());
  for (const std::string& title : of_positive)
    add({ObjectQuestion::Kind::median, column_named(columns, title, "--positive-median"), title, 0,
         among});
  return all;
}

void ObjectAnswers::add(const ObjectQuestion& question, const ObjectColumns& columns,
                        std::span<const double> row, double weight) {
  if (question.among && !(row[question.among->column] > question.among->threshold)) return;
  ++all_;
  if (question.kind == ObjectQuestion::Kind::count) return;
  if (question.is_of_levels()) {
    weight = 1;
    saturated_ += row[columns.saturation_of(question.column)] > 0 ? 1 : 0;
  }
  if (std::isnan(row[question.column])) {
    ++without_value_;
  } else if (weight > 0) {
    weighted_.emplace_back(row[question.column], weight);
  }
}

void ObjectAnswers::add(const ObjectAnswers& more) {
  weighted_.insert(weighted_.end(), more.weighted_.begin(), more.weighted_.end());
  all_ += more.all_;
  saturated_ += more.saturated_;
  without_value_ += more.without_value_;
}

double ObjectAnswers::value(const ObjectQuestion& question, double images) const {
  if (question.kind == ObjectQuestion::Kind::count) return images > 0 ? all_ / images : NAN;
  if (weighted_.empty()) return NAN;
  double whole = 0, above = 0, below = 0;
  for (const auto& [value, weight] : weighted_) {
    whole += weight;
    above += value > question.threshold ? weight : 0;
  }
  if (question.kind == ObjectQuestion::Kind::above) return above / whole;
  auto sorted = weighted_;
  std::ranges::sort(sorted);
  auto middle = sorted.begin();
  while ((below += middle->second) < whole / 2) ++middle;
  return below == whole / 2 ? (middle[0].first + middle[1].first) / 2 : middle->first;
}

}  // namespace frag::trainer::studies
