// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/fair_test.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "libfrag/base/text.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kLeastSample = 20;
constexpr double kNotableRise = 0.02;

FairVerdict judge_rows(const Trial& all, ItemRows rows) {
  Trial trial = rows.size() == all.truth.size() ? all : part_of(all, rows);
  Verdict verdict = judge(trial);
  return {std::move(rows), std::move(trial), std::move(verdict)};
}

// Right answers and all items, by the name of their first class.
using FirstTally = std::map<std::string, std::pair<double, double>>;

// Over the classes that count in the verdict.
std::optional<double> balanced_accuracy_of(const FirstTally& tally, const Verdict& verdict) {
  double sum = 0, classes = 0;
  for (const ClassVerdict& one : verdict.classes) {
    const auto found = tally.find(one.name);
    if (!one.recall || found == tally.end()) continue;
    sum += found->second.first / found->second.second;
    ++classes;
  }
  return classes > 0 ? std::optional(sum / classes) : std::nullopt;
}

}  // namespace

const PastLabel& FairTest::past_of(std::uint32_t source) const {
  static const PastLabel kUnknown;
  const std::string_view name = catalog_.sources().name(source);
  auto found = history_.find(name);
  if (found == history_.end()) found = history_.find(without_page(name));
  return found == history_.end() ? kUnknown : found->second;
}

std::string FairTest::note_on_strangers() const {
  std::set<const PastLabel*> used;
  for (std::uint32_t i = 0; i < catalog_.sources().size() && !history_.empty(); ++i)
    used.insert(&past_of(i));
  std::vector<std::string> strangers;
  for (const auto& [path, label] : history_) {
    if (!label.class_name.empty() && !used.contains(&label)) strangers.push_back(path);
  }
  if (strangers.empty()) return {};
  return "the history of the labels names " + count_of(strangers.size(), "image") +
         " that the dataset lacks, for example " + strangers.front();
}

bool FairTest::stays_fair(std::span<const std::uint32_t> sources,
                          std::span<const std::uint32_t> some) const {
  const auto has_sample = [&](std::span<const std::uint32_t> among) {
    const auto is_random = [&](std::uint32_t source) {
      return past_of(source).how == kRandomSample;
    };
    return std::cmp_greater_equal(std::ranges::count_if(among, is_random), kLeastSample);
  };
  const auto is_chosen = [&](std::uint32_t source) { return past_of(source).is_chosen(); };
  const auto is_blind = [&](std::uint32_t source) {
    return past_of(source).how != kReviewedPrediction;
  };
  if (!std::ranges::all_of(some, is_blind) &&
      std::cmp_less(std::ranges::count_if(some, is_blind), kLeastSample))
    return false;
  return std::ranges::none_of(sources, is_chosen) || !has_sample(sources) || has_sample(some);
}

FairVerdict FairTest::judge_sample(const Trial& all, ItemRows rows) const {
  const auto past = [&](std::uint32_t row) -> const PastLabel& {
    return past_of(all.sources[row]);
  };
  const auto chosen = static_cast<std::uint64_t>(
      std::ranges::count_if(rows, [&](std::uint32_t row) { return past(row).is_chosen(); }));
  if (chosen == 0) return judge_rows(all, std::move(rows));
  const ItemRows sample =
      rows_where(rows, [&](std::uint32_t row) { return past(row).how == kRandomSample; });
  if (sample.size() >= kLeastSample) {
    FairVerdict judged = judge_rows(all, sample);
    const Verdict first = judged.verdict;
    const ItemRows grown = rows_where(rows, [&](std::uint32_t row) {
      const bool is_lacking = first.classes[all.truth[row]].groups < kGroupsForEstimate;
      return past(row).how == kRandomSample || (is_lacking && past(row).how != kAcceptedProposal);
    });
    if (first.accuracy && grown.size() > sample.size()) judged = judge_rows(all, grown);
    judged.verdict.on_random_sample = true;
    judged.verdict.label_origins = {.added = judged.rows.size() - sample.size()};
    if (judged.verdict.accuracy) return judged;
  }
  FairVerdict judged = judge_rows(all, std::move(rows));
  judged.verdict.warnings.push_back(
      {"chosen", "This is no fair test: " + format_count(chosen) + " of the " +
                     count_of(judged.rows.size(), all.unit) +
                     " were chosen for labelling, or their proposal was accepted. Label a random "
                     "sample of at least " +
                     format_count(kLeastSample) + ", with three of a class" +
                     (sample.empty() ? "." : "; it has " + format_count(sample.size()) + " now.")});
  return judged;
}

// `share` is that of all items which could be judged.
void FairTest::add_first_labels(FairVerdict& judged, double share) const {
  const Trial& trial = judged.trial;
  Verdict& verdict = judged.verdict;
  const std::vector<std::uint32_t> predicted =
      most_probable(Probabilities(trial.probabilities, trial.classes.size()));
  FirstLabels first;
  FirstTally tally;
  for (std::size_t i = 0; i < trial.truth.size(); ++i) {
    const std::string &now = trial.classes[trial.truth[i]], &was = past_of(trial.sources[i]).first;
    const std::string& name = was.empty() ? now : was;
    if (name != now) ++first.changed;
    if (!predicted.empty() && trial.classes[predicted[i]] == name) ++tally[name].first;
    ++tally[name].second;
  }
  for (const auto& [path, label] : history_) {
    if (!label.class_name.empty() || label.first.empty()) continue;
    if (verdict.on_random_sample && label.how != kRandomSample) continue;
    ++first.left_out;
    tally[label.first].second += share;
  }
  if (first.changed + first.left_out == 0) return;
  first.accuracy = balanced_accuracy_of(tally, verdict);
  verdict.first_labels = first;
  if (!verdict.accuracy || !first.accuracy ||
      verdict.accuracy->value - *first.accuracy <= kNotableRise)
    return;
  verdict.warnings.push_back(
      {"changed",
       "Changes of the labels have raised the accuracy from " + percent_text(*first.accuracy) +
           ". If they followed the model, the test looks better and the classifier is not. Test it "
           "on other labelled images."});
}

FairVerdict FairTest::judge(const Trial& all, ItemRows rows) const {
  const double share = static_cast<double>(rows.size()) / static_cast<double>(all.truth.size());
  const auto is_reviewed = [&](std::uint32_t row) {
    return past_of(all.sources[row]).how == kReviewedPrediction;
  };
  const bool has_others = !std::ranges::all_of(rows, is_reviewed);
  if (has_others) std::erase_if(rows, is_reviewed);
  FairVerdict judged = judge_sample(all, std::move(rows));
  if (history_.empty()) return judged;
  if (!has_others) {
    judged.verdict.warnings.push_back(
        {"chosen",
         "This is no fair test: all tested labels were given after seeing a prediction. Label "
         "further images without seeing one."});
  }
  add_first_labels(judged, share);
  LabelOrigins origins = judged.verdict.label_origins.value_or(LabelOrigins());
  origins.all = all.sources.size();
  for (const std::uint32_t source : all.sources)
    origins.accepted += past_of(source).how == kAcceptedProposal ? 1 : 0;
  if (has_others) origins.reviewed = rows_where(all_rows(all.sources.size()), is_reviewed).size();
  if (judged.verdict.on_random_sample || origins.accepted + origins.reviewed > 0)
    judged.verdict.label_origins = origins;
  return judged;
}

}  // namespace frag::trainer
