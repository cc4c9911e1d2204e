// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/item_measures.h"

#include <algorithm>
#include <map>
#include <set>

#include "trainer/evaluation/metrics/members.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/verdict/giveaways.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer::of_items {
namespace {

constexpr std::size_t kMostWeakClasses = 5;
constexpr double kNotableGain = 0.02;
// A label is doubtful if another class has this probability, and this multiple of the label's.
constexpr float kDoubtProbability = 0.4F, kDoubtRatio = 8;
constexpr std::size_t kItemsPerDoubt = 10;

void count_classes(const Trial& trial, std::vector<ClassVerdict>& classes) {
  for (const auto& [number, items] : members_of(trial.truth)) {
    std::set<std::uint32_t> groups;
    for (const std::uint32_t i : items) groups.insert(trial.groups[i]);
    classes[number].items = items.size();
    classes[number].groups = groups.size();
  }
}

// Those of the classes with enough groups; none unless these classes are at least two.
std::vector<std::uint32_t> tested_items(const Trial& trial,
                                        const std::vector<ClassVerdict>& classes) {
  const auto is_tested = [](const ClassVerdict& one) { return one.groups >= kGroupsForEstimate; };
  std::vector<std::uint32_t> items;
  if (std::ranges::count_if(classes, is_tested) < 2) return items;
  for (std::uint32_t i = 0; i < trial.truth.size(); ++i) {
    if (is_tested(classes[trial.truth[i]])) items.push_back(i);
  }
  return items;
}

void add_recalls(const Trial& trial, const std::vector<std::uint32_t>& predicted,
                 std::vector<ClassVerdict>& classes) {
  for (const auto& [number, items] : members_of(trial.truth)) {
    std::map<std::uint32_t, std::size_t> answers;
    for (const std::uint32_t i : items) ++answers[predicted[i]];
    ClassVerdict& one = classes[number];
    if (one.groups >= kGroupsForEstimate) {
      one.recall = static_cast<double>(answers[number]) / static_cast<double>(items.size());
      one.rates = rates_of(trial, number, predicted);
      one.roc_auc = area_under_curve(trial, number);
    }
    answers.erase(number);
    for (const auto& [other, count] : answers) one.mistakes.push_back({other, count});
    std::ranges::stable_sort(one.mistakes, std::greater{}, &Mistake::count);
  }
}

double mean_area(const std::vector<ClassVerdict>& classes) {
  double sum = 0, count = 0;
  for (const ClassVerdict& one : classes) {
    if (!one.roc_auc) continue;
    sum += one.roc_auc->value;
    ++count;
  }
  return sum / count;
}

std::vector<std::uint32_t> weakest_classes(const Verdict& verdict, double accuracy) {
  std::vector<std::uint32_t> weakest = classes_by_recall(verdict);
  std::erase_if(weakest, [&](std::uint32_t c) {
    return verdict.classes[c].recall.value_or(1) > accuracy - kNotableGain;
  });
  weakest.resize(std::min(weakest.size(), kMostWeakClasses));
  return weakest;
}

MoreImages outlook_of(Gain gain, double accuracy) {
  if (accuracy > 1 - kNotableGain / 2) return MoreImages::unlikely;
  if (gain.value >= kNotableGain && gain.value > gain.error) return MoreImages::likely;
  return gain.value + gain.error < kNotableGain ? MoreImages::unlikely : MoreImages::unclear;
}

std::vector<DoubtfulLabel> doubtful_labels(const Trial& trial, const Verdict& verdict,
                                           const std::vector<std::uint32_t>& predicted) {
  const Probabilities rows(trial.probabilities, trial.classes.size());
  std::vector<DoubtfulLabel> doubtful;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!verdict.classes[trial.truth[i]].recall) continue;
    const float own = rows.row(i)[trial.truth[i]], best = rows.row(i)[predicted[i]];
    if (best >= kDoubtProbability && best >= kDoubtRatio * own)
      doubtful.push_back({i, item_name(trial, i), trial.truth[i], predicted[i], own, best});
  }
  std::ranges::stable_sort(
      doubtful, {}, [](const DoubtfulLabel& one) { return one.of_label / one.of_predicted; });
  doubtful.resize(
      std::min(doubtful.size(), std::max<std::size_t>(1, rows.size() / kItemsPerDoubt)));
  return doubtful;
}

// `counted` is the part of the trial that counts in the accuracy.
void judge_predictions(const Trial& trial, const Trial& counted, Verdict& verdict) {
  const std::size_t classes = trial.classes.size();
  const std::vector<std::uint32_t> predicted =
      most_probable(Probabilities(trial.probabilities, classes));
  const std::vector<std::uint32_t> of_counted =
      most_probable(Probabilities(counted.probabilities, classes));
  const Estimate accuracy = estimate_accuracy(counted, of_counted, verdict.cross_validated);
  verdict.accuracy = accuracy;
  const bool may_guess = accuracy.interval.low <= verdict.chance;
  // Only an interval that also rules out a useful model shows a failure.
  verdict.no_better_than_chance = may_guess && accuracy.interval.high < (1 + verdict.chance) / 2;
  if (may_guess && !verdict.no_better_than_chance) {
    verdict.warnings.push_back(
        {"small_test",
         "The test is too small: guessing could have given this result, and so could a good "
         "model. Test on images of more specimens."});
  }
  add_recalls(trial, predicted, verdict.classes);
  verdict.roc_auc = mean_area(verdict.classes);
  if (!trial.with_half.empty()) {
    const Gain gain =
        paired_gain(counted, most_probable(Probabilities(counted.with_half, classes)), of_counted);
    verdict.accuracy_with_half = std::clamp(accuracy.value - gain.value, 0.0, 1.0);
    verdict.more_images = may_guess ? MoreImages::unclear : outlook_of(gain, accuracy.value);
  }
  if (may_guess) return;
  verdict.answerable = find_answerable(trial);
  verdict.weakest = weakest_classes(verdict, accuracy.value);
  if (verdict.judges_labels) verdict.doubtful = doubtful_labels(trial, verdict, predicted);
}

// An answer needs no check only if the harsher test says so too.
void doubt_specimens(Trial trial, Verdict& verdict) {
  if (verdict.more_images == MoreImages::unlikely) verdict.more_images = MoreImages::unclear;
  if (!verdict.answerable || !verdict.answerable->least_probability) return;
  trial.probabilities = trial.without_similar;
  const Answerable cautious = find_answerable(trial, *verdict.answerable->least_probability);
  verdict.answerable = {cautious.target_accuracy,
                        std::min(cautious.share, verdict.answerable->share),
                        cautious.least_probability};
}

void measure(const Trial& trial, Verdict& verdict) {
  count_classes(trial, verdict.classes);
  const std::vector<std::uint32_t> tested = tested_items(trial, verdict.classes);
  const Trial counted = tested.empty() ? trial : part_of(trial, tested);
  const std::size_t present = members_of(counted.truth).size();
  verdict.chance = 1 / static_cast<double>(std::max<std::size_t>(1, present));
  verdict.judges_labels = !trial.is_foreign;
  verdict.answerable = Answerable{.target_accuracy = trial.target_accuracy};
  if (!tested.empty() && !trial.probabilities.empty()) judge_predictions(trial, counted, verdict);
  if (!trial.by_image.empty()) {
    const Probabilities by_image(counted.by_image, trial.classes.size());
    verdict.accuracy_by_image = estimate_accuracy(counted, most_probable(by_image), true).value;
  }
  if (verdict.accuracy && !trial.without_similar.empty()) {
    const Probabilities rows(counted.without_similar, trial.classes.size());
    verdict.accuracy_without_similar = estimate_accuracy(counted, most_probable(rows), true).value;
    if (depends_on_specimens(verdict)) doubt_specimens(trial, verdict);
  }
  if (present < 2) return;
  verdict.baseline = trial.baseline.empty()
                         ? brightness_baseline(counted)
                         : estimate_accuracy(counted, counted.baseline, verdict.cross_validated);
  warn_of_confounders(trial, verdict);
}

std::optional<Rating> score(const Verdict& verdict) {
  if (!verdict.accuracy) return std::nullopt;
  return Rating{verdict.accuracy->value, verdict.accuracy->interval};
}

std::optional<Rating> class_score(const ClassVerdict& one) {
  if (!one.recall) return std::nullopt;
  return Rating{*one.recall,
                one.rates ? std::optional(one.rates->sensitivity.interval) : std::nullopt};
}

Grade grade(const Verdict& verdict) {
  constexpr double kGoodAccuracy = 0.8, kLeastRecall = 0.5;
  const Estimate accuracy = verdict.accuracy.value();
  if (verdict.warns_of("small_test"))
    return {"unknown", "The test is too small to tell how good this classifier is."};
  if (!verdict.warnings.empty() || verdict.has_flawed_data) return misleading_grade(verdict);
  if (accuracy.value < kGoodAccuracy) return {"weak", "This classifier makes many mistakes."};
  // Folds leave a scarce class next to nothing to learn from; a separate test does not.
  const auto is_missed = [&](const ClassVerdict& one) {
    if (one.recall) return *one.recall < kLeastRecall;
    return !verdict.cross_validated && 2 * one.mistaken() > one.items;
  };
  if (std::ranges::any_of(verdict.classes, is_missed))
    return {"weak", "This classifier misses most of one class or more."};
  if (depends_on_specimens(verdict))
    return {"doubtful", "This classifier looks good, but it may only recognise specimens."};
  if (accuracy.interval.low < (1 + verdict.chance) / 2)
    return {"doubtful",
            "This classifier looks good, but it was tested on too few images to be sure."};
  if (!scarce_classes(verdict).empty())
    return {"doubtful", "This classifier looks good, but not every class could be tested."};
  return {"good", "This classifier works well."};
}

}  // namespace

const TaskMeasures kMeasures{.name = "balanced accuracy",
                             .caption = "Balanced accuracy.",
                             .measure = measure,
                             .score = score,
                             .class_score = class_score,
                             .grade = grade,
                             .sentences = accuracy_sentences,
                             .short_sentences = short_sentences,
                             .details = details,
                             .keys = keys,
                             .figures = figures,
                             .read = read,
                             .table = table};

}  // namespace frag::trainer::of_items
