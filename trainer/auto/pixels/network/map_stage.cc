// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/map_stage.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "trainer/auto/pixels/network/mapped_windows.h"
#include "trainer/auto/pixels/network/network_contest.h"
#include "trainer/auto/pixels/network/stroke_odds.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/auto/task/job_run.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {
namespace {

// The verdict of `trial`, with the warnings of the classifier that are about the labels.
Verdict judge_after(const Trial& trial, const Verdict& earlier, bool with_sample) {
  Verdict verdict = judge(trial);
  for (const VerdictWarning& one : earlier.warnings) {
    if (one.kind == "partial" || one.kind == "one_group" || (with_sample && one.kind == "sampled"))
      verdict.warnings.push_back(one);
  }
  return verdict;
}

void tell_levels(bool are_kept, std::optional<double> worth) {
  const std::string why = worth ? "without them, a classifier loses " +
                                      format_fixed(std::max(0.0, *worth), 2) + " of its mean IoU"
                                : "one image cannot show whether the classes need them";
  tell_choice({"levels",
               are_kept ? "a network may rely on brightness and contrast"
                        : "a network learns to ignore brightness and contrast",
               why + (are_kept ? "; keep the settings of your microscope" : "")});
}

void tell_contest(const NetworkContest& contest) {
  std::string figures = "the classifier before it was tested on other images";
  if (const auto ious = contest.ious()) {
    figures = std::string(contest.has_unpaired() ? "on samples of held-out pixels"
                                                 : "on the held-out pixels that both have mapped") +
              ", the mean IoU is " + format_fixed(ious->network, 3) + " for the network and " +
              format_fixed(ious->classifier, 3) + " for the classifier before it";
    if (ious->classifier > ious->network && !contest.classifier_stays())
      figures += ", whose lead is too small to count";
  }
  figures += contest.classifier_stays()
                 ? "; with more <minutes> or labels, the network may win"_spelled
                 : "; the choices from encoder to measure were those of that classifier";
  tell_choice(
      {"model", contest.classifier_stays() ? "the classifier stays" : "the network", figures});
}

void tell_test(const Trial& trial, const std::vector<std::string>& by_classifier) {
  std::string how = "the network had not learned from them";
  if (!by_classifier.empty()) {
    how += "; " + join(by_classifier, ", ") +
           " count with the map of the classifier before it, since the other held-out specimens "
           "favour that one";
  }
  tell_choice({"test", count_of(trial.size(), "held-out image"), how});
}

}  // namespace

std::unique_ptr<MapStage> MapStage::consider(const MapTask& task) {
  std::unique_ptr<MapStage> stage(new MapStage(task));
  const bool continues = stage->continues_earlier();
  if (!continues) stage->choose_held_out();
  const bool is_one_slide = stage->sources_.size() == 1 && stage->is_of_slides() &&
                            pixels_in(stage->windows_) >= kLeastLearnedPixels;
  if (stage->held_.empty() && !is_one_slide) {
    decline_network(
        "testing one needs whole specimens that can be spared, while a third of each class's "
        "labels "
        "remain; label more images" +
        std::string(stage->is_of_slides()
                        ? ", or larger regions of a single slide. Without a network, boxes leave a "
                          "rim of glass that counts as tissue"
                        : ""));
    return nullptr;
  }
  if (!continues) stage->measure_labels();
  const double least = kSecondsToChoose * (task.from_scratch ? kShareOfFilters : 1) +
                       stage->scale_.seconds_of_steps(kLeastStepsOfMaps);
  if (task.seconds < least && task.grid == nullptr) {
    decline_network("it needs <minutes> "_spelled + format_fixed(std::ceil(least / 6) / 10, 1) +
                    " or more");
    return nullptr;
  }
  return continues || stage->choose_start(task.has_time) ? std::move(stage) : nullptr;
}

bool MapStage::keeps_levels() const {
  return learned_->worth_of_levels.value_or(1) >= kIouOfTellingLevels;
}

void MapStage::measure_labels() {
  UnetStage::measure_labels();
  reason_for_scale_ = "a line crosses the labels of the thinnest class in " +
                      format_fixed(area_.thinnest, 0) + " px on average";
}

void MapStage::adapt(MapJob& job) const {
  job.pastes = area_.lacks_borders;
  job.keeps_levels = keeps_levels();
}

double MapStage::seconds_before() const {
  return std::min(kSecondsBeforeNetwork, kShareBeforeNetwork * task_.seconds);
}

void MapStage::expect() const {
  for (const char* phase : {"features", "choose", "validate", "folds"})
    expect_phase(phase, 0);  // they come first
  expect_phase("training", scale_.seconds_of_steps(steps_in(task_.seconds - seconds_before())));
}

bool MapStage::follows(PixelsLearned& learned, LearnAgain learn_again) {
  learned_ = &learned;
  learn_again_ = std::move(learn_again);
  const Verdict& verdict = learned.test.verdict;
  const std::optional<Rating> iou = score_of(verdict);
  const bool is_asked_for =
      task_.has_time || tested_ || (task_.named != nullptr && is_unet(*task_.named));
  if (is_asked_for || !iou || iou->value < kIouOfEasyMaps || verdict.warns_of("sampled"))
    return true;
  return decline_network(
      "the classifier leaves little to gain; with <minutes>, one is trained all the same"_spelled);
}

Network MapStage::finished(const std::string& weights, const std::vector<Window>& learned) const {
  if (!area_.is_sparse) return network_in(weights);
  const auto weighed = [&](std::span<const double> factors) {
    Network network = network_in(weights);
    network.weigh_classes(factors);
    return network;
  };
  return weighed(odds_after_strokes(labelled_in(learned), [&](std::span<const double> factors) {
    Network network = packed(weighed(factors));
    return mapped_areas(network, task_.images, learned);
  }));
}

// All of it, if it has no other images.
Trial MapStage::without_held(const Trial& trial) const {
  std::set<std::string_view> names;
  for (const std::uint32_t source : held_)
    names.insert(task_.images.catalog().sources().name(source));
  const ItemRows others = rows_where(
      all_rows(trial.size()), [&](std::uint32_t row) { return !names.contains(trial.names[row]); });
  return others.empty() ? trial : part_of(trial, others);
}

void MapStage::keep_classifier() const {
  PixelsLearned& learned = *learned_;
  for (const char* phase : {"refining", "describe", "changes"}) expect_phase(phase, 0);
  const double left = task_.seconds - learned.seconds -
                      static_cast<double>(learned_on().networks) *
                          std::min(kShareBeforeTest * task_.seconds,
                                   scale_.seconds_of_steps(kShareBeforeTest * steps_));
  if (learned.windows.size() < windows_.size() &&
      left > std::max(learned.seconds, kSecondsBeforeNetwork)) {
    tell_choice({"training", "the classifier again, on more of the labels",
                 "the choices that follow replace its earlier ones"});
    learned = learn_again_(left);
  }
  // Few images or none lie outside several folds, and their figure would be too noisy.
  if (learned_on().networks > 1) {
    return tell_choice(
        {"test", count_of(learned.test.trial.size(), "held-out image"),
         "they have also favoured the classifier over the network, which may flatter it slightly"});
  }
  const auto all = std::make_shared<const Trial>(std::move(learned.test.trial));
  learned.test.trial = without_held(*all);
  learned.test.trial.more_groups = all;
  std::erase_if(learned.test.examples, [&](const MapExample& one) {
    return !std::ranges::contains(learned.test.trial.names, one.name);
  });
  learned.test.verdict = judge_after(learned.test.trial, learned.test.verdict, true);
}

void MapStage::compare() {
  if (held_.empty()) return;
  const PixelsLearned& learned = *learned_;
  // Strokes favour a map in which rare classes have grown, so neither model is corrected for that.
  const std::vector<Window> held = windows_in(windows_, tested_sources()),
                            common = windows_in(learned.windows, tested_sources()),
                            some = windows_to_test();
  PixelTest test = test_networks(folds_of(some, false), task_.images);
  NetworkContest contest(test_networks(folds_of(common, false), task_.images).trial,
                         learned.test.trial, area_.is_sparse ? kIouToStayWithStrokes : kIouToStay);
  if (2 * pixels_in(common) < pixels_in(held)) contest.add_unpaired(test.trial, learned.test.trial);
  tell_contest(contest);
  if (contest.classifier_stays()) return keep_classifier();

  if (area_.is_sparse) {
    tell_choice({"odds", "corrected for the area of each class",
                 "strokes show a rare class too often, so its regions would grow; the verdict "
                 "tests the corrected network"});
    test = test_networks(folds_of(some, true), task_.images);
  }
  const std::vector<std::string> by_classifier = contest.make_fair(test.trial);
  tell_test(test.trial, by_classifier);

  Trial& trial = test.trial;
  if (tested_sources() != sources_)
    trial.more_groups = std::make_shared<const Trial>(learned.test.trial);
  trial.learned_on = learned_on();
  // Without these, each specimen gets the mean of the other tested ones as its constant guess.
  if (trial.learned_on->networks == 1)
    trial.guessed_shares = mean_shares(without_held(learned.test.trial));
  trial.learned_on->images_by_classifier = by_classifier.size();
  test.verdict = judge_after(trial, learned.test.verdict, false);
  if (some.size() < held.size())
    test.verdict.warnings.push_back(warning_of_sample(pixels_in(some) / pixels_in(held), false));
  test_ = std::move(test);
}

void MapStage::hold_out(const Train& train) {
  if (task_.grid != nullptr) tell_workers(*task_.grid);
  plan(learned_->seconds);
  tell_levels(keeps_levels(), learned_->worth_of_levels);
  train_before_test(train);
}

void MapStage::go_on(const Train& train) {
  if (!held_.empty() && !test_) return;
  train(job_on_all([this](PixelClassifier made) {
    if (test_) made.shares = learned_->classifier.shares;
    learned_->classifier = std::move(made);
    if (test_) {
      learned_->test = std::move(*test_);
      learned_->test.verdict.maps.value().learned_on.value().fragments = fragments_;
      return;
    }
    tell_choice(
        {"model", "the network",
         "neither it nor the classifier before it could be tested; label a second slide for "
         "a verdict"});
  }));
}

}  // namespace frag::trainer
