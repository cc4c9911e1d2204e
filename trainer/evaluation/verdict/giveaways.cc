// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/giveaways.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/evaluation/measures/members.h"
#include "trainer/evaluation/measures/neighbours.h"
#include "trainer/evaluation/verdict/association.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

constexpr std::uint32_t kOwnFolds = 10;
constexpr std::size_t kMostNeighbours = 5000;  // every held-out item is compared with each
// Shares of the way from chance to 1 at which colour is a warning: always, and if the model is at
// most kSimilarAccuracy better.
constexpr double kTellingColour = 0.7, kRivalColour = 0.4, kSimilarAccuracy = 0.05;
constexpr double kColourDeviations = 3.1;                   // above chance: one in a thousand
constexpr double kTellingColumn = 0.3, kTellingSize = 0.5;  // Cramér's V

// Deals the groups out class by class, so that no class lies in one fold if it has several groups.
std::vector<std::uint32_t> folds_of_groups(const Trial& trial) {
  std::map<std::uint32_t, std::uint32_t> of_group;
  std::vector<std::uint32_t> folds(trial.truth.size());
  for (const auto& [number, items] : members_of(trial.truth)) {
    for (const std::uint32_t i : items)
      folds[i] = of_group.try_emplace(trial.groups[i], of_group.size() % kOwnFolds).first->second;
  }
  return folds;
}

// The items outside of `fold`; of a large class, an even selection.
std::vector<std::uint32_t> neighbours_for(const Members& classes,
                                          const std::vector<std::uint32_t>& folds,
                                          std::uint32_t fold) {
  const std::size_t most = std::max<std::size_t>(20, kMostNeighbours / classes.size());
  std::vector<std::uint32_t> chosen;
  for (const auto& [number, items] : classes) {
    std::size_t passed = 0;
    for (const std::uint32_t i : items) {
      if (folds[i] != fold && passed++ % ((items.size() + most - 1) / most) == 0)
        chosen.push_back(i);
    }
  }
  return chosen;
}

template <class T>
std::vector<T> rows_at(const std::vector<T>& all, std::size_t width,
                       const std::vector<std::uint32_t>& items) {
  std::vector<T> rows;
  for (const std::uint32_t i : items)
    rows.insert(rows.end(), all.data() + i * width, all.data() + (i + 1) * width);
  return rows;
}

bool colour_tells(const Estimate& baseline, const Verdict& verdict) {
  const double chance = verdict.chance, lead = baseline.value - chance;
  const bool rival =
      verdict.accuracy && baseline.value >= verdict.accuracy->value - kSimilarAccuracy;
  const bool telling = lead >= kTellingColour * (1 - chance);
  if (rival && telling) return baseline.interval.low > chance;
  const double error = std::sqrt(chance * (1 - chance) / baseline.effective_count);
  return lead >= kColourDeviations * error &&
         (telling || (rival && lead >= kRivalColour * (1 - chance)));
}

// Few different sizes stay apart, many are put into equally full ranges. 0 is unknown.
std::vector<std::uint32_t> size_ranges(const std::vector<double>& sizes, std::size_t classes) {
  std::vector<double> known = sizes;
  std::erase(known, 0.0);
  std::ranges::sort(known);
  const std::size_t ranges = std::max<std::size_t>(4, classes);
  const bool few = std::set(known.begin(), known.end()).size() <= ranges;
  std::vector<std::uint32_t> values;
  for (const double size : sizes) {
    const auto rank =
        static_cast<std::size_t>(std::ranges::lower_bound(known, size) - known.begin());
    if (size == 0) {
      values.push_back(kUnknownValue);
    } else {
      values.push_back(static_cast<std::uint32_t>(few ? rank : rank * ranges / known.size()));
    }
  }
  return values;
}

// Areas; the fraction tells upright images from lying ones.
std::vector<double> image_sizes(const Trial& trial) {
  std::vector<double> sizes;
  for (std::size_t i = 0; i < trial.widths.size(); ++i) {
    const auto width = static_cast<double>(trial.widths[i]);
    const auto height = static_cast<double>(trial.heights[i]);
    sizes.push_back(width * height + width / (width + height + 1));
  }
  return sizes;
}

// Most, not all: a few labels may have been corrected in one column only.
bool repeats_class(const Column& column, const Trial& trial) {
  std::size_t known = 0, equal = 0;
  for (std::size_t i = 0; i < column.values.size(); ++i) {
    if (column.values[i].empty()) continue;
    ++known;
    if (without_case(trimmed(column.values[i])) == without_case(trial.classes[trial.truth[i]]))
      ++equal;
  }
  return 10 * equal >= 9 * known;
}

// Whether each value occurs in one class, and in at least three of its groups. With a handful of
// groups no test rules out chance, but the model cannot tell such a column from the class either.
bool divides_classes(const Column& column, const Trial& trial) {
  std::map<std::string_view, std::set<std::uint32_t>> classes, groups;  // by value
  for (std::size_t i = 0; i < column.values.size(); ++i) {
    classes[column.values[i]].insert(trial.truth[i]);
    groups[column.values[i]].insert(trial.groups[i]);
  }
  return !classes.contains("") && std::ranges::all_of(classes, [&](const auto& of_value) {
    return of_value.second.size() == 1 && groups[of_value.first].size() >= kGroupsForEstimate;
  });
}

bool column_tells(const Column& column, const Trial& trial) {
  if (repeats_class(column, trial)) return false;
  if (divides_classes(column, trial)) return true;
  std::map<std::string_view, std::uint32_t> numbers{{"", kUnknownValue}};
  std::vector<std::uint32_t> values;
  for (const std::string& value : column.values)
    values.push_back(numbers.try_emplace(value, numbers.size()).first->second);
  return proven_association(trial, values) >= kTellingColumn;
}

}  // namespace

std::optional<Estimate> brightness_baseline(const Trial& trial) {
  if (trial.moments.empty()) return std::nullopt;
  const std::size_t width = trial.moments.size() / trial.truth.size();
  const std::vector<std::uint32_t> folds =
      trial.folds.empty() ? folds_of_groups(trial) : trial.folds;
  const Members classes = members_of(trial.truth);
  std::vector<std::uint32_t> predicted(trial.truth.size());
  for (const auto& [fold, held_out] : members_of(folds)) {
    const std::vector<std::uint32_t> others = neighbours_for(classes, folds, fold);
    if (others.empty()) return std::nullopt;
    const std::vector<std::uint32_t> answers =
        nearest_neighbours(rows_at(trial.moments, width, others), rows_at(trial.truth, 1, others),
                           rows_at(trial.moments, width, held_out), width);
    for (std::size_t i = 0; i < held_out.size(); ++i) predicted[held_out[i]] = answers[i];
  }
  return estimate_accuracy(trial, predicted, true);
}

void warn_of_giveaways(const Trial& trial, Verdict& verdict) {
  if (verdict.baseline && colour_tells(*verdict.baseline, verdict)) {
    verdict.warnings.push_back(
        {"colour", "Colour or brightness alone gives the class away: it scores " +
                       percent_text(verdict.baseline->value) +
                       ". The model may have learned the light or the stain. Check that all "
                       "classes were prepared and imaged in the same way."});
  }
  const auto size_tells = [&trial](const std::vector<double>& sizes) {
    return proven_association(trial, size_ranges(sizes, trial.classes.size())) >= kTellingSize;
  };
  if (size_tells(trial.pixel_sizes)) {
    verdict.warnings.push_back(
        {"pixel_size",
         "The pixel size alone gives the class away. The model may have learned the "
         "magnification. Image all classes at the same magnification."});
  }
  if (size_tells(image_sizes(trial))) {
    verdict.warnings.push_back(
        {"image_size",
         "The image size alone gives the class away. Check that all classes were "
         "imaged and cropped in the same way."});
  }
  for (const Column& column : trial.columns) {
    if (!column_tells(column, trial)) continue;
    verdict.warnings.push_back(
        {"column",
         "The column " + in_quotes(short_name(column.name)) +
             " predicts the class. If it says how or where the images were made, the model may "
             "have learned that instead. Then add images of every class for each of its values.",
         column.name});
  }
}

}  // namespace frag::trainer
