// SPDX-License-Identifier: Apache-2.0
//
// What a verdict consists of. Values.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "trainer/evaluation/verdict/answerable.h"
#include "trainer/evaluation/verdict/class_rates.h"
#include "trainer/evaluation/verdict/estimate.h"
#include "trainer/evaluation/verdict/size_verdict.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

// A class with fewer groups is untested: it has no recall, and does not count in the accuracy.
inline constexpr std::size_t kGroupsForEstimate = 3;

// The value of a measure.
struct Rating {
  double value = 0;
  std::optional<Interval> interval{};  // 95 %, over groups; absent if these are too few
};

struct Mistake {
  std::uint32_t predicted = 0;
  std::size_t count = 0;
};

struct ClassVerdict {
  std::string name;
  std::size_t items = 0, groups = 0;
  std::optional<double> recall{};     // absent if untested, or without an estimate
  std::vector<Mistake> mistakes{};    // the most frequent first
  std::optional<Rates> rates{};       // as `recall`, which is their sensitivity
  std::optional<Estimate> roc_auc{};  // absent also if only the answered classes are known

  // If the target is the pixel, it has these instead. The area fractions are means over the images
  // with complete labels, and their error is the mean absolute difference.
  std::optional<Rating> iou{};  // absent if no pixel has this label
  double labelled_share = 0, predicted_share = 0, share_error = 0;
  SizeVerdict sizes{};

  // How many of its items got another class.
  std::size_t mistaken() const {
    std::size_t count = 0;
    for (const Mistake& mistake : mistakes) count += mistake.count;
    return count;
  }
};

// An item whose label looks wrong.
struct DoubtfulLabel {
  std::size_t item = 0;
  std::string name;
  std::uint32_t label = 0, predicted = 0;
  float of_label = 0, of_predicted = 0;  // probabilities
};

// Where a warning can be seen.
struct WarningPlace {
  std::size_t item = 0;
  std::string name;
  std::array<double, 4> box{};  // left, top, right and bottom, as shares of the image's edges
};

struct VerdictWarning {
  std::string kind;  // docs/reference/evaluation.md lists them
  std::string text;  // sentences
  std::string column{};
  std::vector<std::string> also{};  // the kinds of further signs of the same cause
  std::optional<WarningPlace> place{};
  // Only for what gives the class away: its first sign, and what to do. Both are part of `text`.
  std::string finding{}, advice{};
  std::optional<std::array<std::int64_t, 4>> crop{};  // pixels to cut off, in the order of a box
};

// What people did to the labels after they had seen a model.
struct FirstLabels {
  std::size_t changed = 0, left_out = 0;
  std::optional<double> accuracy{};  // balanced, against the labels before; left out means wrong
};

// How many labels a classifier has learned from, if not all came about in the same way.
struct LabelOrigins {
  std::size_t all = 0, accepted = 0;  // the second were proposed by a model
  std::size_t added = 0;              // chosen ones that test the classes which the sample lacks
  std::size_t reviewed = 0;           // predictions that a person confirmed or corrected
};

// Whether more images will help.
enum class MoreImages { not_measured, likely, unclear, unlikely };

// What the maps of at least one image have shown.
struct MapRatings {
  Rating mean_iou{}, accuracy{};
  double guess_accuracy = 0;  // of the commonest class everywhere
  std::size_t complete = 0;   // images with complete labels; without any, the rest is untested
  Rating share_error{};
  std::optional<double> guess_error{};  // of the same area fractions for every image
  std::optional<LearnedOn> learned_on{};
};

// How a number that is measured on the found objects differs from that of the labelled ones, as a
// share of the latter.
struct ObjectError {
  double of_all = 0;           // with the objects of all images together
  double in_median_image = 0;  // without its sign
};

// What the objects of at least one image have shown.
struct ObjectRatings {
  Rating precision{};  // the mean of the images that have any, labelled or found
  double pooled_precision = 0;
  std::size_t labelled = 0, found = 0;
  decltype(ObjectCounts::fates) fates{};
  std::size_t right_class = 0;
  ObjectError count{}, median_diameter{};
  // By class, if there are several of objects: how far its share of an image's objects is off, as a
  // mean over the labelled objects.
  std::vector<double> share_errors{};
};

struct Grade {
  const char* name;  // "good", "doubtful", "weak", "chance" or "unknown"
  std::string sentence;

  bool is(std::string_view other) const { return name == other; }
};

struct Verdict {
  Target target = Target::item;
  std::string unit = "image";
  std::size_t items = 0, groups = 0;
  std::vector<ClassVerdict> classes;  // as in the trial
  bool cross_validated = false;
  double chance = 0;                     // the score of guessing
  std::optional<MapRatings> maps;        // takes the place of `accuracy` if the task has maps
  std::optional<ObjectRatings> objects;  // besides those; absent if no object is labelled
  std::optional<Estimate> accuracy;      // absent if it cannot be estimated
  std::optional<Estimate> baseline;      // from brightness and colour alone
  std::optional<double> roc_auc;         // the mean over the classes that have one
  bool no_better_than_chance = false;
  MoreImages more_images = MoreImages::not_measured;
  std::optional<double> accuracy_with_half;
  std::vector<std::uint32_t> weakest;   // the classes that need more images most, in that order
  std::vector<DoubtfulLabel> doubtful;  // the most doubtful first
  std::vector<VerdictWarning> warnings;
  bool on_seen_items = false;            // training has used some, so the accuracy promises nothing
  bool has_flawed_data = false;          // an image in two classes, or an empty class
  bool judges_labels = true;             // else `doubtful` is empty because the items are unknown
  std::optional<Answerable> answerable;  // absent without probabilities of new items
  bool found_groups = false;             // the user has not stated them
  std::optional<double> accuracy_by_image;  // what a test that divides them would promise
  std::optional<double> seconds_per_image;  // of the encoder, by the costs of auto/plan/budget.h
  std::optional<FirstLabels> first_labels;  // absent if none has changed
  bool on_random_sample = false;            // the other labels were no fair test
  bool unknown_specimens = false;           // as in Trial
  std::optional<double> accuracy_without_similar;
  std::optional<LabelOrigins> label_origins;

  bool warns_of(std::string_view kind) const {
    return std::ranges::count(warnings, kind, &VerdictWarning::kind) > 0;
  }
};

}  // namespace frag::trainer
