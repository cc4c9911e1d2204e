// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/giveaways.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/evaluation/metrics/members.h"
#include "trainer/evaluation/metrics/neighbours.h"
#include "trainer/evaluation/verdict/association.h"
#include "trainer/evaluation/verdict/marks.h"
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
constexpr std::size_t kMarginWidth = 4;                     // pixels of a sketch
constexpr double kMarginLead = 0.4;  // over the inside, as a share of the way from chance to 1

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

bool beats_chance(const Estimate& estimate, double chance) {
  return estimate.value - chance >=
         kColourDeviations * std::sqrt(chance * (1 - chance) / estimate.effective_count);
}

bool colour_tells(const Estimate& baseline, const Verdict& verdict) {
  const double chance = verdict.chance, lead = baseline.value - chance;
  const bool rival =
      verdict.accuracy && baseline.value >= verdict.accuracy->value - kSimilarAccuracy;
  const bool telling = lead >= kTellingColour * (1 - chance);
  if (rival && telling) return baseline.interval.low > chance;
  return beats_chance(baseline, chance) &&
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

// One thing that gives the class away. The warning's text says what was found.
struct Giveaway {
  VerdictWarning warning;
  std::string advice;
};

WarningPlace place_in(const Trial& trial, std::size_t item, const SketchSides& box) {
  WarningPlace place{item, item_name(trial, item)};
  for (std::size_t side = 0; side < box.size(); ++side)
    place.box[side] = static_cast<double>(box[side]) / kSketchEdge;
  return place;
}

// In pixels of the item's image, rounded up.
std::int64_t side_pixels(const Trial& trial, std::size_t item, const SketchSides& sides,
                         std::size_t side) {
  const auto edge = static_cast<std::size_t>((side % 2 == 0 ? trial.widths : trial.heights)[item]);
  return static_cast<std::int64_t>((sides[side] * edge + kSketchEdge - 1) / kSketchEdge);
}

std::optional<Giveaway> telling_mark(const Trial& trial) {
  const std::optional<BurnedMark> found = find_mark(trial);
  if (!found) return std::nullopt;
  const BurnedMark& mark = *found;
  constexpr std::array kSides{"left=", "top=", "right=", "bottom="};
  std::vector<std::string> box, crop;
  std::array<std::int64_t, 4> margins{};
  for (std::size_t side = 0; side < kSides.size(); ++side) {
    box.push_back(std::to_string(side_pixels(trial, mark.item, mark.box, side)));
    margins[side] = side_pixels(trial, mark.item, mark.crop, side);
    if (margins[side] > 0) crop.push_back(kSides[side] + std::to_string(margins[side]));
  }
  return Giveaway{
      {.kind = "mark",
       .text =
           "A mark such as a scale bar, a label or a frame gives the class away: the images of " +
           short_name(trial.classes[trial.truth[mark.item]]) +
           " share pixels in a fixed place. See x " + box[0] + " to " + box[2] + ", y " + box[1] +
           " to " + box[3] + " in " + short_name(item_name(trial, mark.item)) + ".",
       .place = place_in(trial, mark.item, mark.box),
       .crop = margins},
      "Cut it off all images, as with <crop> "_spelled + join(crop, ",") + "."};
}

// The baseline on four strips, each `inset` pixels from an edge. All items have sketches.
Estimate baseline_of_strips(Trial sketched, std::size_t inset) {
  const std::size_t end = kSketchEdge - inset;
  const std::array<SketchSides, 4> strips{{{inset, inset, inset + kMarginWidth, end},
                                           {inset, inset, end, inset + kMarginWidth},
                                           {end - kMarginWidth, inset, end, end},
                                           {inset, end - kMarginWidth, end, end}}};
  const auto count = static_cast<double>(kMarginWidth * (end - inset));
  sketched.moments.clear();
  for (const Sketch& sketch : sketched.sketches) {
    for (const auto& [left, top, right, bottom] : strips) {
      double sum = 0, squares = 0;
      for (std::size_t y = top; y < bottom; ++y) {
        for (const double level : std::span(sketch).subspan(y * kSketchEdge + left, right - left)) {
          sum += level;
          squares += level * level;
        }
      }
      sketched.moments.push_back(static_cast<float>(sum / count));
      sketched.moments.push_back(
          static_cast<float>(std::sqrt(count * squares - sum * sum) / count));
    }
  }
  return brightness_baseline(sketched).value_or(Estimate{});
}

// The margin of a texture tells its class rightly, but then the inside does so too.
std::optional<Giveaway> telling_margin(const Trial& trial, const Verdict& verdict) {
  std::vector<std::uint32_t> items;
  for (std::uint32_t i = 0; i < trial.sketches.size(); ++i) {
    if (!trial.sketches[i].empty() && verdict.classes[trial.truth[i]].groups >= kGroupsForEstimate)
      items.push_back(i);
  }
  const std::size_t classes = members_of(rows_at(trial.truth, 1, items)).size();
  if (classes < 2) return std::nullopt;
  const Trial sketched = part_of(trial, items);
  const double chance = 1 / static_cast<double>(classes);
  const Estimate margin = baseline_of_strips(sketched, 0);
  if (margin.value - chance < kTellingColour * (1 - chance) || !beats_chance(margin, chance))
    return std::nullopt;
  const Estimate inside = baseline_of_strips(sketched, kSketchEdge / 3);
  if (margin.value - inside.value < kMarginLead * (1 - chance)) return std::nullopt;
  constexpr std::size_t kEnd = kSketchEdge - kMarginWidth;
  return Giveaway{
      {.kind = "margin",
       .text = "The margin alone gives the class away: the outer " +
               percent_text(static_cast<double>(kMarginWidth) / kSketchEdge) +
               " of the images score " + percent_text(margin.value) + ", and strips inside them " +
               percent_text(inside.value) + ".",
       .place = place_in(trial, items.front(), {kMarginWidth, kMarginWidth, kEnd, kEnd})},
      "Cut the frame or background off all images with <crop>."_spelled};
}

// ": oak has png, ash has jpg", for the first two classes whose middle values differ. T() is
// unknown.
template <class T, class Text>
std::string contrast_of(const Trial& trial, const std::vector<T>& values, const Text& text_of) {
  std::string first, first_value;
  for (auto [label, items] : members_of(trial.truth)) {
    std::erase_if(items, [&](std::uint32_t i) { return values[i] == T(); });
    if (items.empty()) continue;
    std::ranges::sort(items, {}, [&](std::uint32_t i) -> const T& { return values[i]; });
    const std::string value = text_of(items[items.size() / 2]);
    const std::string words = short_name(trial.classes[label]) + " typically has " + value;
    if (first.empty()) {
      first = ": " + words + ", and ";
      first_value = value;
    } else if (value != first_value) {
      return first + words;
    }
  }
  return "";
}

void add_telling_files(const Trial& trial, std::vector<Giveaway>& found) {
  const auto size_tells = [&trial](const std::vector<double>& sizes) {
    return proven_association(trial, size_ranges(sizes, trial.classes.size())) >= kTellingSize;
  };
  if (size_tells(trial.pixel_sizes)) {
    const auto text = [&](std::size_t i) {
      return shortest_text(static_cast<float>(trial.pixel_sizes[i])) + " micrometres";
    };
    found.push_back({{"pixel_size", "The pixel size alone gives the class away" +
                                        contrast_of(trial, trial.pixel_sizes, text) + "."},
                     "Image all classes at the same magnification."});
  }
  if (const std::vector<double> sizes = image_sizes(trial); size_tells(sizes)) {
    const auto text = [&](std::size_t i) {
      return std::to_string(trial.widths[i]) + "x" + std::to_string(trial.heights[i]) + " px";
    };
    found.push_back({{"image_size", "The image size alone gives the class away" +
                                        contrast_of(trial, sizes, text) + "."},
                     "Check that all classes were imaged and cropped in the same way."});
  }
  if (column_tells({"", trial.formats}, trial)) {
    const auto text = [&](std::size_t i) { return short_name(trial.formats[i]); };
    found.push_back({{"format", "The file format alone gives the class away" +
                                    contrast_of(trial, trial.formats, text) + "."},
                     "Export all classes from the microscope in one format."});
  }
}

// Those that can explain later ones come first.
std::vector<Giveaway> giveaways_in(const Trial& trial, const Verdict& verdict) {
  std::vector<Giveaway> found;
  std::optional<Giveaway> in_pixels = telling_mark(trial);
  if (!in_pixels) in_pixels = telling_margin(trial, verdict);
  if (in_pixels) found.push_back(*in_pixels);
  for (const Column& column : trial.columns) {
    if (!column_tells(column, trial)) continue;
    const std::string name = in_quotes(short_name(column.name));
    found.push_back({{"column", "The column " + name + " predicts the class.", column.name},
                     "If " + name +
                         " says how or where the images were made, add images of every class for "
                         "each of its values."});
  }
  add_telling_files(trial, found);
  if (verdict.baseline && colour_tells(*verdict.baseline, verdict)) {
    found.push_back({{"colour", "Colour or brightness alone gives the class away: it scores " +
                                    percent_text(verdict.baseline->value) + "."},
                     "Check that all classes were stained, lit and imaged in the same way."});
  }
  return found;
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

void warn_of_confounders(const Trial& trial, Verdict& verdict) {
  const std::vector<Giveaway> found = giveaways_in(trial, verdict);
  if (found.empty()) return;
  VerdictWarning& warning = verdict.warnings.emplace_back(found.front().warning);
  warning.finding = warning.text;
  warning.advice = found.front().advice;
  for (const Giveaway& further : std::span(found).subspan(1)) {
    warning.text += " " + further.warning.text;
    warning.also.push_back(further.warning.kind);
  }
  warning.text += " The model may have learned that instead. " + warning.advice;
}

}  // namespace frag::trainer
