// SPDX-License-Identifier: Apache-2.0
//
// A verdict on items, as weights carry it.
#include <algorithm>
#include <array>
#include <map>

#include "libfrag/base/text.h"
#include "trainer/evaluation/verdict/item_measures.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer::of_items {
namespace {

// Nothing else of the verdict's JSON may travel: its texts name images and columns.
constexpr std::array kTravelling{"unit",
                                 "items",
                                 "groups",
                                 "cross_validated",
                                 "estimated",
                                 "balanced_accuracy",
                                 "interval",
                                 "effective_count",
                                 "chance",
                                 "no_better_than_chance",
                                 "baseline",
                                 "roc_auc",
                                 "classes",
                                 "grade",
                                 "answerable",
                                 "found_groups",
                                 "accuracy_by_image",
                                 "seconds_per_image",
                                 "first_labels",
                                 "on_random_sample",
                                 "unknown_specimens",
                                 "accuracy_without_similar",
                                 "label_origins"};

class FiguresReader {
 public:
  FiguresReader(const std::vector<std::string>& classes, std::string what)
      : classes_(classes), what_(std::move(what)) {}

  template <class T>
  T get(const Json& json, const char* key) const {
    return json_get<T>(json, key, what_);
  }

  double share(const Json& json, const char* key) const {
    return checked(get<double>(json, key), key);
  }

  // Absent if the value is null.
  std::optional<Estimate> estimate(const Json& json, const char* value,
                                   const char* interval) const {
    if (!json.is_object() || json.value(value, Json()).is_null()) return std::nullopt;
    const auto ends = get<std::vector<double>>(json, interval);
    if (ends.size() != 2) refuse(interval);
    return Estimate{share(json, value),
                    {checked(ends[0], interval), checked(ends[1], interval)},
                    json_get_or<double>(json, "effective_count", 0, what_)};
  }

  std::optional<Answerable> answerable(const Json& json) const {
    if (json.is_null()) return std::nullopt;
    Answerable found{share(json, "target_accuracy"), share(json, "share")};
    if (found.share > 0) found.least_probability = share(json, "least_probability");
    return found;
  }

  std::optional<FirstLabels> first_labels(const Json& json) const {
    if (json.is_null()) return std::nullopt;
    FirstLabels first{get<std::size_t>(json, "changed"), get<std::size_t>(json, "left_out")};
    if (!get<Json>(json, "balanced_accuracy").is_null())
      first.accuracy = share(json, "balanced_accuracy");
    return first;
  }

  ClassVerdict of_class(const Json& json, const std::string& name, bool estimated) const {
    ClassVerdict one{.name = name,
                     .items = get<std::size_t>(json, "items"),
                     .groups = get<std::size_t>(json, "groups")};
    if (!estimated || one.items == 0) return one;
    const auto sensitivity = estimate(json, "sensitivity", "sensitivity_interval");
    const auto specificity = estimate(json, "specificity", "specificity_interval");
    if (one.groups >= kGroupsForEstimate) {
      if (!sensitivity || !specificity) refuse("sensitivity");
      one.recall = sensitivity->value;
      one.rates = Rates{*sensitivity, *specificity};
      one.roc_auc = estimate(json, "roc_auc", "roc_auc_interval");
    }
    std::size_t left = one.items;
    for (const Json& mistake : get<Json>(json, "mistaken_for")) {
      const auto other = std::ranges::find(classes_, get<std::string>(mistake, "class"));
      const auto count = get<std::size_t>(mistake, "items");
      if (other == classes_.end() || count > left) refuse("mistaken_for");
      left -= count;
      one.mistakes.push_back({static_cast<std::uint32_t>(other - classes_.begin()), count});
    }
    return one;
  }

  [[noreturn]] void refuse(const std::string& key) const {
    throw Error(Errc::bad_input, what_ + ": key " + in_quotes(key) + " is out of range");
  }

 private:
  double checked(double number, const char* key) const {
    if (!(number >= 0 && number <= 1)) refuse(key);
    return number;
  }

  const std::vector<std::string>& classes_;
  const std::string what_;
};

}  // namespace

Json figures(const Verdict& verdict, const Json& all) {
  Json some;
  for (const char* key : kTravelling) some[key] = all.at(key);
  some["warnings"] = Json::array();
  for (const VerdictWarning& warning : verdict.warnings) some["warnings"].push_back(warning.kind);
  some["on_seen_items"] = verdict.on_seen_items;
  some["has_flawed_data"] = verdict.has_flawed_data;
  return some;
}

Verdict read(const Json& figures, const std::vector<std::string>& classes,
             const std::string& what) {
  const FiguresReader reader(classes, what);
  Verdict verdict;
  verdict.items = reader.get<std::size_t>(figures, "items");
  verdict.chance = reader.share(figures, "chance");
  verdict.accuracy = reader.estimate(figures, "balanced_accuracy", "interval");
  verdict.baseline =
      reader.estimate(figures.value("baseline", Json()), "balanced_accuracy", "interval");
  if (!figures.value("roc_auc", Json()).is_null())
    verdict.roc_auc = reader.share(figures, "roc_auc");
  verdict.no_better_than_chance = reader.get<bool>(figures, "no_better_than_chance");
  verdict.on_seen_items = reader.get<bool>(figures, "on_seen_items");
  verdict.has_flawed_data = reader.get<bool>(figures, "has_flawed_data");
  verdict.answerable = reader.answerable(figures.value("answerable", Json()));
  verdict.found_groups = json_get_or(figures, "found_groups", false, what);
  if (!figures.value("accuracy_by_image", Json()).is_null())
    verdict.accuracy_by_image = reader.share(figures, "accuracy_by_image");
  if (!figures.value("seconds_per_image", Json()).is_null())
    verdict.seconds_per_image = reader.get<double>(figures, "seconds_per_image");
  verdict.first_labels = reader.first_labels(figures.value("first_labels", Json()));
  verdict.on_random_sample = json_get_or(figures, "on_random_sample", false, what);
  verdict.unknown_specimens = json_get_or(figures, "unknown_specimens", false, what);
  if (!figures.value("accuracy_without_similar", Json()).is_null())
    verdict.accuracy_without_similar = reader.share(figures, "accuracy_without_similar");
  if (const Json origins = figures.value("label_origins", Json()); !origins.is_null()) {
    verdict.label_origins = {
        reader.get<std::size_t>(origins, "all"), reader.get<std::size_t>(origins, "accepted"),
        reader.get<std::size_t>(origins, "added"),
        origins.contains("reviewed") ? reader.get<std::size_t>(origins, "reviewed") : 0};
  }
  verdict.judges_labels = false;
  const auto of_classes = reader.get<Json>(figures, "classes");
  if (!of_classes.is_array() || of_classes.size() != classes.size()) reader.refuse("classes");
  for (std::size_t c = 0; c < classes.size(); ++c)
    verdict.classes.push_back(
        reader.of_class(of_classes[c], classes[c], verdict.accuracy.has_value()));
  for (const std::string& kind : reader.get<std::vector<std::string>>(figures, "warnings"))
    verdict.warnings.push_back({kind, finding_of_kind(kind)});
  return verdict;
}

}  // namespace frag::trainer::of_items
