// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/map_measures.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>

#include "libfrag/base/text.h"
#include "trainer/evaluation/verdict/map_ratings.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer::of_pixels {
namespace {

// The share of a class fails if it is off by both, on average.
constexpr double kMostClassError = 0.001, kMostRelativeError = 0.25;
constexpr double kMostShareError = 0.01;  // below it, a constant guess may win

double mean_share_error(const PixelCounts& counts, std::span<const double> shares) {
  double sum = 0;
  for (std::size_t c = 0; c < shares.size(); ++c)
    sum += std::abs(shares[c] - counts.labelled(c) / counts.all());
  return sum / static_cast<double>(shares.size());
}

PixelCounts counts_of_all(const Trial& trial) {
  PixelCounts all(trial.classes.size());
  for (const TestedMap& map : trial.maps) all.add(map.counts);
  return all;
}

void measure_overlap(const Trial& trial, Verdict& verdict, MapRatings& maps) {
  const std::size_t classes = trial.classes.size();
  const PixelCounts all = counts_of_all(trial);
  const std::vector<Rating> found = rate_maps(
      trial, [](const TestedMap&) { return true; },
      [&](const Trial& of, std::span<const std::uint32_t> places) {
        PixelCounts sum(classes);
        for (const std::uint32_t i : places) sum.add(of.maps[i].counts);
        std::vector<double> values{sum.accuracy(), sum.mean_iou()};
        for (std::size_t c = 0; c < classes; ++c) {
          const std::optional<double> iou = sum.iou(c);
          values.push_back(iou ? *iou : counts_of_all(of).iou(c).value_or(0));
        }
        return values;
      });
  maps.accuracy = found[0];
  maps.mean_iou = found[1];
  double present = 0;
  for (std::size_t c = 0; c < classes; ++c) {
    std::set<std::uint32_t> groups;
    for (std::size_t i = 0; i < trial.size(); ++i) {
      if (trial.maps[i].counts.labelled(c) > 0) groups.insert(trial.groups[i]);
    }
    if (groups.empty()) continue;
    ++present;
    verdict.classes[c].groups = groups.size();
    verdict.classes[c].iou =
        groups.size() < kGroupsForEstimate ? Rating{found[2 + c].value} : found[2 + c];
    maps.guess_accuracy = std::max(maps.guess_accuracy, all.labelled(c) / all.all());
  }
  verdict.chance = maps.guess_accuracy / present;
  verdict.no_better_than_chance =
      tells_classes_apart(verdict) && maps.mean_iou.value <= verdict.chance;
}

double share_error_of(const Trial& trial, std::span<const std::uint32_t> places) {
  double sum = 0;
  for (const std::uint32_t i : places) {
    const PixelCounts& counts = trial.maps[i].counts;
    std::vector<double> shares(counts.classes());
    for (std::size_t c = 0; c < shares.size(); ++c) shares[c] = counts.predicted(c) / counts.all();
    sum += mean_share_error(counts, shares);
  }
  return sum / static_cast<double>(places.size());
}

void measure_shares(const Trial& trial, Verdict& verdict, MapRatings& maps) {
  const auto count =
      static_cast<double>(std::ranges::count_if(trial.maps, &TestedMap::is_complete));
  std::vector<double> of_guess;
  for (std::size_t i = 0; i < trial.size(); ++i) {
    if (!trial.maps[i].is_complete()) continue;
    const PixelCounts& counts = trial.maps[i].counts;
    std::vector<double> shares;
    for (ClassVerdict& one : verdict.classes) {
      const double labelled = counts.labelled(shares.size()) / counts.all();
      shares.push_back(counts.predicted(shares.size()) / counts.all());
      one.labelled_share += labelled / count;
      one.predicted_share += shares.back() / count;
      one.share_error += std::abs(shares.back() - labelled) / count;
    }
    ++maps.complete;
    const std::vector<double> guess =
        trial.guessed_shares.empty() ? mean_shares(trial, trial.groups[i]) : trial.guessed_shares;
    if (!guess.empty()) of_guess.push_back(mean_share_error(counts, guess));
  }
  if (maps.complete == 0) return;
  maps.share_error = rate_maps(trial, &TestedMap::is_complete, [](const Trial& of, auto places) {
                       return std::vector{share_error_of(of, places)};
                     }).front();
  if (!of_guess.empty()) maps.guess_error = std::reduce(of_guess.begin(), of_guess.end()) / count;
}

void measure_sizes(const Trial& trial, Verdict& verdict) {
  for (std::size_t c = 0; c < verdict.classes.size(); ++c) {
    RegionSizes labelled, mapped;
    for (const TestedMap& map : trial.maps) {
      if (!map.is_complete() || map.labelled_sizes.empty()) continue;
      labelled.add(map.labelled_sizes[c]);
      mapped.add(map.mapped_sizes[c]);
    }
    verdict.classes[c].sizes = judge_sizes(
        labelled, mapped, std::ranges::contains(trial.classes_of_objects, trial.classes[c]));
  }
}

void warn(Verdict& verdict, const MapRatings& maps) {
  std::vector<std::string> scarce, off;
  for (const ClassVerdict& one : verdict.classes) {
    if (one.groups < (verdict.cross_validated ? 2 : 1)) scarce.push_back(short_name(one.name));
    if (one.share_error > std::max(kMostClassError, kMostRelativeError * one.labelled_share))
      off.push_back(short_name(one.name));
  }
  const std::string correct = " Correct the area fractions by a point count.";
  if (!scarce.empty()) {
    verdict.warnings.push_back(
        {"scarce", "These classes are labelled in too few specimens to be tested: " +
                       join(scarce, ", ") + ". Label them in more images."});
  }
  if (!off.empty()) {
    verdict.warnings.push_back(
        {"shares", "The area fraction of " + join(off, ", ") +
                       " in an image is off by more than a quarter of itself, on average." +
                       correct});
  } else if (maps.share_error.value > std::max(kMostShareError, maps.guess_error.value_or(1))) {
    verdict.warnings.push_back(
        {"shares", "The area fractions are no better than a constant guess." + correct});
  }
}

void measure(const Trial& trial, Verdict& verdict) {
  if (trial.maps.empty()) return;
  MapRatings& maps = verdict.maps.emplace();
  maps.learned_on = trial.learned_on;
  measure_overlap(trial, verdict, maps);
  measure_shares(trial, verdict, maps);
  measure_sizes(trial, verdict);
  warn(verdict, maps);
}

std::optional<Rating> score(const Verdict& verdict) {
  if (!verdict.maps || !tells_classes_apart(verdict)) return std::nullopt;
  return verdict.maps->mean_iou;
}

Grade grade(const Verdict& verdict) {
  constexpr double kLeastIou = 0.5;
  const MapRatings maps = verdict.maps.value();
  const bool is_weak = maps.mean_iou.value < kGoodIou;
  const bool fails_a_class = std::ranges::any_of(
      verdict.classes, [](const auto& one) { return one.iou && one.iou->value < kLeastIou; });
  // Strokes are put where a map is wrong, or far from any border, so they tell neither way.
  if (maps.complete == 0 && (is_weak || fails_a_class))
    return {"weak", "Many labelled pixels get the wrong class. Whole maps are untested."};
  if (is_weak) return {"weak", "These maps have many mistakes."};
  if (fails_a_class) return {"weak", "These maps are mostly wrong about one class or more."};
  if (!verdict.warnings.empty()) return misleading_grade(verdict);
  if (maps.complete == 0)
    return {"doubtful", "Most labelled pixels get their class, but whole maps are untested."};
  if (!maps.mean_iou.interval)
    return {"doubtful",
            "The maps look good, but they were tested on too few specimens to be sure."};
  return {"good", "This classifier works well."};
}

}  // namespace

bool tells_classes_apart(const Verdict& verdict) {
  return std::ranges::count_if(verdict.classes,
                               [](const auto& one) { return one.iou.has_value(); }) > 1;
}

const TaskMeasures kMeasures{
    .name = "mean IoU",
    .caption = "Mean IoU: the overlap of map and labels, divided by their union.",
    .measure = measure,
    .score = score,
    .class_score = [](const ClassVerdict& one) { return one.iou; },
    .grade = grade,
    .sentences = sentences,
    .short_sentences = short_sentences,
    .details = details,
    .keys = keys,
    // It names no image or group, so weights carry all of it.
    .figures = [](const Verdict& /*verdict*/, const Json& all) { return all; },
    .read = read,
    .table = table};

}  // namespace frag::trainer::of_pixels
