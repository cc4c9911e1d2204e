// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/object_measures.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/verdict/map_measures.h"
#include "trainer/evaluation/verdict/map_ratings.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer::of_objects {
namespace {

constexpr double kMostObjectError = 0.1;
// With fewer labelled objects, or a lower precision, chance decides whether the counts agree.
constexpr std::size_t kLeastTestedObjects = 50;
constexpr double kGoodPrecision = 0.6;

// 0 without any.
template <class Number>
double middle_of(std::vector<Number> all) {
  if (all.empty()) return 0;
  std::ranges::sort(all);
  return (static_cast<double>(all[(all.size() - 1) / 2]) + all[all.size() / 2]) / 2;
}

using Quantity = double (*)(const std::vector<float>& diameters);
double number_of(const std::vector<float>& diameters) {
  return static_cast<double>(diameters.size());
}
double d50_of(const std::vector<float>& diameters) {
  return middle_of(diameters);
}

ObjectError error_in(const Trial& trial, const ObjectCounts& all, Quantity quantity) {
  const auto error_of = [&](const ObjectCounts& counts) {
    return quantity(counts.found) / quantity(counts.labelled) - 1;
  };
  std::vector<double> by_image;
  for (const TestedMap& map : trial.maps) {
    if (!map.objects.labelled.empty()) by_image.push_back(std::abs(error_of(map.objects)));
  }
  return {error_of(all), middle_of(std::move(by_image))};
}

double mean_precision(const Trial& trial, std::span<const std::uint32_t> places) {
  double sum = 0;
  for (const std::uint32_t i : places) sum += trial.maps[i].objects.precision();
  return sum / static_cast<double>(places.size());
}

void warn_of_error(const char* kind, const std::string& what, const ObjectError& error,
                   Verdict& verdict) {
  if (std::max(std::abs(error.of_all), error.in_median_image) <= kMostObjectError) return;
  verdict.warnings.push_back(
      {kind, what + " is not within 10 % of the masks': it is off by " +
                 percent_text(error.in_median_image) + " in the median image, and by " +
                 signed_percent(error.of_all) +
                 " overall. Look at the outlines in the report, and label more images "
                 "like the worst ones."});
}

// One of the classes is the ground.
void warn_of_classes(const ObjectCounts& all, Verdict& verdict) {
  std::vector<std::string> tested, off;
  for (const auto& [number, both] : all.by_class) {
    if (both[0] == 0) continue;
    tested.push_back(short_name(verdict.classes.at(number).name));
    const double error = static_cast<double>(both[1]) / static_cast<double>(both[0]) - 1;
    if (std::abs(error) > kMostObjectError)
      off.push_back(tested.back() + " (" + signed_percent(error) + ")");
  }
  if (tested.size() + 1 < verdict.classes.size())
    verdict.warnings.push_back(
        {"scarce", "The tested images have only objects of " + join(tested, ", ") +
                       ", so the other classes are untested. Label them in more images."});
  const auto matched = static_cast<double>(all.of(ObjectFate::matched));
  if (!off.empty()) {
    verdict.warnings.push_back(
        {"classes",
         "The counts of these classes are off by more than 10 %: " + join(off, ", ") + "."});
  } else if (static_cast<double>(all.right_class) < (1 - kMostObjectError) * matched) {
    verdict.warnings.push_back(
        {"classes", "More than a tenth of the matched objects have the wrong class."});
  }
}

std::vector<double> errors_of_shares(const Trial& trial, std::size_t classes) {
  std::vector<double> errors(classes);
  double all = 0;
  for (const TestedMap& map : trial.maps) {
    const double labelled = number_of(map.objects.labelled), found = number_of(map.objects.found);
    all += labelled;
    for (const auto& [number, both] : map.objects.by_class) {
      errors.at(number) += std::abs(static_cast<double>(both[1]) * labelled / std::max(1.0, found) -
                                    static_cast<double>(both[0]));
    }
  }
  for (double& error : errors) error /= all;
  return errors;
}

void warn_of_shares(const std::vector<double>& errors, Verdict& verdict) {
  const auto worst = std::ranges::max_element(errors);
  if (*worst <= kMostErrorOfShare) return;
  verdict.warnings.push_back(
      {"object_shares",
       "The share of the objects that are " +
           short_name(verdict.classes.at(static_cast<std::size_t>(worst - errors.begin())).name) +
           " is off by " + format_fixed(100 * *worst, 1) + " percentage points per image."});
}

void measure_objects(const Trial& trial, Verdict& verdict) {
  of_pixels::kMeasures.measure(trial, verdict);
  // Objects may fill an image, so neither a guess of its pixels nor their shares say anything.
  verdict.warnings.clear();
  verdict.no_better_than_chance = false;
  verdict.chance = 0;
  ObjectCounts all;
  for (const TestedMap& map : trial.maps) all.add(map.objects);
  if (all.labelled.empty()) return;
  const auto has_objects = [](const TestedMap& map) { return !map.objects.empty(); };
  const auto precision = [](const Trial& of, auto places) {
    return std::vector{mean_precision(of, places)};
  };
  ObjectRatings& made = verdict.objects.emplace(
      ObjectRatings{rate_maps(trial, has_objects, precision).front(), all.precision(),
                    all.labelled.size(), all.found.size(), all.fates, all.right_class,
                    error_in(trial, all, number_of), error_in(trial, all, d50_of)});
  warn_of_error("count", "The count", made.count, verdict);
  warn_of_error("sizes", "The median diameter (D50)", made.median_diameter, verdict);
  if (verdict.classes.size() <= 2) return;
  warn_of_classes(all, verdict);
  made.share_errors = errors_of_shares(trial, verdict.classes.size());
  warn_of_shares(made.share_errors, verdict);
}

std::optional<Rating> score_of_objects(const Verdict& verdict) {
  return verdict.objects ? std::optional(verdict.objects->precision) : std::nullopt;
}

Grade grade_of_objects(const Verdict& verdict) {
  const ObjectRatings objects = verdict.objects.value();
  if (objects.precision.value < kGoodPrecision)
    return {"weak", "Many objects are missed, merged, split or invented."};
  if (!verdict.warnings.empty()) return misleading_grade(verdict);
  if (!objects.precision.interval || objects.labelled < kLeastTestedObjects)
    return {"doubtful",
            "The objects look good, but too few were tested, or in too few specimens, to be sure."};
  return {"good", "This model finds and separates the objects well."};
}

Json keys_of_objects(const Verdict& verdict) {
  Json json = of_pixels::keys(verdict);
  json["unit"] = task_of(Target::object).unit;
  json["guess"]["mean_iou"] = nullptr;
  put_rating(json, "average_precision", score_of_objects(verdict));
  Json& objects = json["objects"];
  if (!verdict.objects) return json;
  const ObjectRatings& own = *verdict.objects;
  objects = {{"labelled", own.labelled},
             {"found", own.found},
             {"right_class", own.right_class},
             {"pooled_precision", own.pooled_precision}};
  for (std::size_t i = 0; i < kFates.size(); ++i) objects[kFates[i]] = own.fates[i];
  for (const auto& [key, error] :
       {std::pair{"count_error", own.count}, {"d50_error", own.median_diameter}})
    objects[key] = {{"all", error.of_all}, {"median_image", error.in_median_image}};
  if (!own.share_errors.empty()) objects["share_errors"] = own.share_errors;
  return json;
}

Verdict read_objects(const Json& figures, const std::vector<std::string>& classes,
                     const std::string& what) {
  Verdict verdict = of_pixels::read(figures, classes, what);
  verdict.no_better_than_chance = false;
  const std::optional<Rating> precision = rating_at(figures, "average_precision", what);
  if (!precision) return verdict;
  const Json objects = json_get<Json>(figures, "objects", what);
  const auto count = [&](const char* key) { return json_get<std::size_t>(objects, key, what); };
  const auto error = [&](const char* key) {
    const Json both = json_get<Json>(objects, key, what);
    return ObjectError{json_get<double>(both, "all", what),
                       json_get<double>(both, "median_image", what)};
  };
  ObjectRatings& made =
      verdict.objects.emplace(ObjectRatings{*precision,
                                            json_get<double>(objects, "pooled_precision", what),
                                            count("labelled"),
                                            count("found"),
                                            {},
                                            count("right_class"),
                                            error("count_error"),
                                            error("d50_error")});
  std::ranges::transform(kFates, made.fates.begin(), count);
  made.share_errors = json_get_or(objects, "share_errors", std::vector<double>(), what);
  if (!verdict.maps || made.labelled == 0)
    throw Error(Errc::bad_input, what + ": it has objects, but no images or labels");
  return verdict;
}

std::string table_of_objects(const Trial& trial, const Verdict& /*verdict*/) {
  std::vector<std::string> cells{"image", "group",        "average_precision", "labelled",
                                 "found", "labelled_d50", "found_d50"};
  cells.insert(cells.end(), kFates.begin(), kFates.end());
  std::string text = csv_line(cells);
  const auto d50 = [](const std::vector<float>& all) {
    return all.empty() ? "" : format_fixed(d50_of(all), 2);
  };
  for (std::size_t i = 0; i < trial.size(); ++i) {
    const ObjectCounts& own = trial.maps[i].objects;
    cells = {trial.names[i],
             trial.group_name(i),
             own.empty() ? "" : format_fixed(own.precision(), 6),
             std::to_string(own.labelled.size()),
             std::to_string(own.found.size()),
             d50(own.labelled),
             d50(own.found)};
    for (const std::size_t count : own.fates) cells.push_back(std::to_string(count));
    text += csv_line(cells);
  }
  return text;
}

}  // namespace

bool are_unreliable(const Verdict& verdict) {
  return verdict.objects &&
         (verdict.objects->precision.value < kGoodPrecision || verdict.warns_of("count") ||
          verdict.warns_of("sizes") || verdict.warns_of("classes"));
}

const TaskMeasures kMeasures{
    .name = "average precision",
    .caption = "Average precision: the matched objects, divided by these and all unmatched ones.",
    .measure = measure_objects,
    .score = score_of_objects,
    .class_score = [](const ClassVerdict& one) { return one.iou; },
    .grade = grade_of_objects,
    .sentences = sentences,
    .short_sentences = short_sentences,
    .details = details,
    .keys = keys_of_objects,
    .figures = [](const Verdict& /*verdict*/, const Json& all) { return all; },
    .read = read_objects,
    .table = table_of_objects};

}  // namespace frag::trainer::of_objects
