// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/tally.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>

#include "libfrag/base/fields.h"
#include "trainer/evaluation/metrics/calibration.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {
namespace {

// From 1/256 to 16, in steps of the fourth root of 2.
constexpr std::size_t kTemperatures = 49;
constexpr double kLossUnit = 1024;
constexpr double kLargestLoss = 1e6;
constexpr std::int64_t kMostTested = 10'000'000;

double temperature_at(std::size_t i) {
  return std::exp2(static_cast<double>(i) / 4 - 8);
}

// The places in the row of one class, which begins with the answers.
struct TallyRow {
  explicit TallyRow(std::size_t classes)
      : groups(classes), margin(classes + 1), losses(classes + 2), size(losses + kTemperatures) {}

  std::size_t groups, margin, losses, size;
};

std::span<const float> row_of(const std::vector<float>& logits, std::size_t classes,
                              std::size_t i) {
  return std::span(logits).subspan(i * classes, classes);
}

std::vector<std::uint32_t> best_among(const std::vector<float>& logits,
                                      const std::vector<bool>& allowed) {
  std::vector<std::uint32_t> best;
  for (std::size_t i = 0; i < logits.size() / allowed.size(); ++i) {
    const std::span<const float> row = row_of(logits, allowed.size(), i);
    std::uint32_t top = 0;
    for (std::uint32_t c = 1; c < row.size(); ++c) {
      if (allowed[c] && (!allowed[top] || row[c] > row[top])) top = c;
    }
    best.push_back(top);
  }
  return best;
}

std::vector<std::set<std::uint32_t>> groups_of_classes(const SiteTest& test) {
  std::vector<std::set<std::uint32_t>> groups(test.classes);
  for (std::size_t i = 0; i < test.truth.size(); ++i) groups[test.truth[i]].insert(test.groups[i]);
  return groups;
}

std::int64_t in_loss_units(double loss) {
  return std::llround(std::clamp(loss, -kLargestLoss, kLargestLoss) * kLossUnit);
}

void add_losses(std::span<const float> logits, std::uint32_t truth, std::span<std::int64_t> row) {
  const TallyRow places(logits.size());
  const double mean = std::reduce(logits.begin(), logits.end(), 0.0) / double(logits.size());
  row[places.margin] += in_loss_units(logits[truth] - mean);
  for (std::size_t t = 0; t < kTemperatures; ++t)
    row[places.losses + t] += in_loss_units(scaled_loss(logits, truth, 1 / temperature_at(t)).loss);
}

std::int64_t items_in(std::span<const std::int64_t> row, std::size_t classes) {
  const auto is_count = [](std::int64_t one) { return one >= 0 && one <= kMostTested; };
  const std::span<const std::int64_t> answers = row.first(classes);
  const bool are_counts = std::ranges::all_of(row.first(classes + 1), is_count);
  const std::int64_t items = are_counts ? std::reduce(answers.begin(), answers.end()) : -1;
  if (!is_count(items) || row[classes] > items || (items > 0 && row[classes] == 0))
    throw Error(Errc::bad_input, "the total does not hold counts of a test");
  return items;
}

}  // namespace

SiteTest above_floor(const SiteTest& test, std::size_t floor) {
  const std::vector<std::set<std::uint32_t>> groups = groups_of_classes(test);
  SiteTest kept{.classes = test.classes};
  for (std::size_t i = 0; i < test.truth.size(); ++i) {
    if (groups[test.truth[i]].size() < floor) continue;
    kept.truth.push_back(test.truth[i]);
    kept.groups.push_back(test.groups[i]);
    std::ranges::copy(row_of(test.joint, test.classes, i), std::back_inserter(kept.joint));
    if (!test.alone.empty())
      std::ranges::copy(row_of(test.alone, test.classes, i), std::back_inserter(kept.alone));
  }
  return kept;
}

std::size_t tally_length(std::size_t classes) {
  return classes * TallyRow(classes).size + 1;
}

std::vector<std::int64_t> tally_of(const SiteTest& test) {
  const TallyRow places(test.classes);
  std::vector<std::int64_t> tally(tally_length(test.classes));
  const std::vector<std::uint32_t> answers =
      best_among(test.joint, std::vector(test.classes, true));
  const std::vector<std::set<std::uint32_t>> groups = groups_of_classes(test);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const std::span<std::int64_t> row = std::span(tally).subspan(test.truth[i] * places.size);
    ++row[answers[i]];
    row[places.groups] = std::ssize(groups[test.truth[i]]);
    add_losses(row_of(test.joint, test.classes, i), test.truth[i], row);
  }
  tally.back() = std::ssize(std::set(test.groups.begin(), test.groups.end()));
  return tally;
}

// A trial with the same counts, in which equal answers share their groups.
Verdict verdict_of_tally(std::span<const std::int64_t> tally,
                         const std::vector<std::string>& classes, const std::string& unit,
                         bool cross_validated) {
  const TallyRow places(classes.size());
  Trial trial;
  trial.unit = unit;
  trial.classes = classes;
  std::vector<std::uint32_t> answers;
  std::int64_t groups = 0;
  for (std::uint32_t c = 0; c < classes.size(); ++c) {
    const std::span<const std::int64_t> row = tally.subspan(c * places.size);
    const std::int64_t items = items_in(row, classes.size());
    for (std::uint32_t answer = 0; answer < classes.size(); ++answer)
      answers.insert(answers.end(), static_cast<std::size_t>(row[answer]), answer);
    for (std::int64_t i = 0; i < items; ++i) {
      trial.truth.push_back(c);
      trial.groups.push_back(static_cast<std::uint32_t>(groups + i * row[places.groups] / items));
    }
    groups += row[places.groups];
  }
  trial.probabilities = one_hot(answers, classes.size());
  if (cross_validated) trial.folds.resize(answers.size());
  Verdict verdict = judge(trial);
  verdict.groups = static_cast<std::size_t>(std::clamp<std::int64_t>(tally.back(), 0, groups));
  verdict.doubtful.clear();
  verdict.judges_labels = false;
  verdict.roc_auc.reset();  // sites send no probabilities
  verdict.answerable.reset();
  for (ClassVerdict& one : verdict.classes) {
    one.roc_auc.reset();
    if (!one.rates) continue;
    // A group with several of the other classes still counts once.
    Estimate& others = one.rates->specificity;
    others.effective_count =
        std::min(others.effective_count, std::max(1.0, static_cast<double>(verdict.groups)));
    others.interval = wilson_interval(others.value, others.effective_count);
    if (cross_validated) others = widened_for_folds(others);
  }
  return verdict;
}

// Targets are smoothed as in HeldOut, so that a few right answers give no certainty.
std::optional<double> temperature_of_tally(std::span<const std::int64_t> tally,
                                           std::size_t classes) {
  const TallyRow places(classes);
  double all = 0;
  for (std::size_t c = 0; c < classes; ++c)
    all += static_cast<double>(items_in(tally.subspan(c * places.size), classes));
  if (all == 0) return std::nullopt;
  std::vector<double> losses(kTemperatures);
  for (std::size_t c = 0; c < classes; ++c) {
    const std::span<const std::int64_t> row = tally.subspan(c * places.size);
    const double items = std::max(1.0, static_cast<double>(items_in(row, classes)));
    const double doubt = static_cast<double>(row[places.margin]) / (all + 2);
    for (std::size_t t = 0; t < kTemperatures; ++t)
      losses[t] +=
          (static_cast<double>(row[places.losses + t]) + doubt / temperature_at(t)) / items;
  }
  return temperature_at(
      static_cast<std::size_t>(std::ranges::min_element(losses) - losses.begin()));
}

const char* SiteScore::Comparison::word() const {
  constexpr double kErrors = 1.96;
  if (std::abs(joint - alone) <= kErrors * error + 1e-9) return "no clear difference";
  return joint > alone ? "better" : "worse";
}

std::optional<SiteScore> score_of(const SiteTest& test, const std::vector<bool>& own,
                                  bool cross_validated) {
  if (test.truth.empty()) return std::nullopt;
  Trial trial;
  trial.truth = test.truth;
  trial.groups = test.groups;
  const auto estimate = [&](const std::vector<std::uint32_t>& answers) {
    return estimate_accuracy(trial, answers, cross_validated);
  };
  const Estimate among_all = estimate(best_among(test.joint, std::vector(test.classes, true)));
  SiteScore score{.items = test.truth.size(),
                  .groups = std::set(test.groups.begin(), test.groups.end()).size(),
                  .classes = std::set(test.truth.begin(), test.truth.end()).size(),
                  .accuracy = among_all.value,
                  .interval = among_all.interval};
  if (test.alone.empty() || std::ranges::count(own, true) < 2) return score;
  const auto joint = best_among(test.joint, own), alone = best_among(test.alone, own);
  score.comparison = {estimate(joint).value, estimate(alone).value,
                      paired_gain(trial, alone, joint).error};
  return score;
}

Json to_json(const std::optional<SiteScore>& score) {
  if (!score) return Json::object();
  Json json{{"items", score->items},      {"groups", score->groups},
            {"classes", score->classes},  {"accuracy", score->accuracy},
            {"low", score->interval.low}, {"high", score->interval.high}};
  if (const auto& comparison = score->comparison) {
    json["joint"] = comparison->joint;
    json["alone"] = comparison->alone;
    json["error"] = comparison->error;
  }
  return json;
}

std::optional<SiteScore> site_score_from_json(const Json& json, const std::string& site) {
  const Fields fields(json, "the figures of " + site);
  if (json.empty()) return std::nullopt;
  const auto share = [&](const char* key) { return fields.number(key, 0, 1 + 1e-9); };
  const auto count = [&](const char* key) { return static_cast<std::size_t>(fields.count(key)); };
  SiteScore score{.items = count("items"),
                  .groups = count("groups"),
                  .classes = count("classes"),
                  .accuracy = share("accuracy"),
                  .interval = {share("low"), share("high")}};
  if (fields.has("alone")) score.comparison = {share("joint"), share("alone"), share("error")};
  return score;
}

}  // namespace frag::trainer
