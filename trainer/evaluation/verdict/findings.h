// SPDX-License-Identifier: Apache-2.0
//
// The plain data types of a verdict: scores, results per class, and warnings.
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
  std::optional<Interval> interval{};  // 95 %, over groups; absent if there are too few groups
};

// A cell of the confusion matrix: `count` items of a class were taken for the class `predicted`.
struct Mistake {
  std::uint32_t predicted = 0;
  std::size_t count = 0;
};

struct ClassVerdict {
  std::string name;
  std::size_t items = 0, groups = 0;
  std::optional<double> recall{};     // absent if the class or the whole model is untested
  std::vector<Mistake> mistakes{};    // the most frequent first
  std::optional<Rates> rates{};       // sensitivity and specificity; absent if `recall` is
  std::optional<Estimate> roc_auc{};  // absent if untested, or if probabilities are unknown

  // Maps have the following in place of recall and rates. The shares are mean area fractions over
  // the images with complete labels, and `share_error` is their mean absolute difference.
  std::optional<Rating> iou{};  // absent if no pixel has this label
  double labelled_share = 0, predicted_share = 0, share_error = 0;
  SizeVerdict sizes{};

  // How many items of this class were predicted as another.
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

// The item, and the box within it, that shows the cause of a warning.
struct WarningPlace {
  std::size_t item = 0;
  std::string name;
  std::array<double, 4> box{};  // left, top, right and bottom, as shares of the image's edges
};

struct VerdictWarning {
  std::string kind;                 // docs/reference/evaluation.md lists them
  std::string text;                 // sentences
  std::string column{};             // for the kind "column": the column that predicts the class
  std::vector<std::string> also{};  // the kinds of further signs of the same cause
  std::optional<WarningPlace> place{};
  // Only for a confounder (giveaways.h): its first sign, and what to do. Both are part of `text`.
  std::string finding{}, advice{};
  std::optional<std::array<std::int64_t, 4>> crop{};  // pixels to cut off: left, top, right, bottom
};

// How many labels people changed, and how many images they left out, after seeing a model.
struct FirstLabels {
  std::size_t changed = 0, left_out = 0;
  std::optional<double> accuracy{};  // balanced, by the first labels; left-out images are wrong
};

// Counts the labels of a classifier by their origin, if they did not all come about in one way.
struct LabelOrigins {
  std::size_t all = 0, accepted = 0;  // all labels, and the accepted proposals of a model
  std::size_t added = 0;     // chosen labels that test the classes which the random sample lacks
  std::size_t reviewed = 0;  // predictions that a person confirmed or corrected
};

// Whether more images will help.
enum class MoreImages { not_measured, likely, unclear, unlikely };

// The scores of predicted maps against their labels, over at least one image.
struct MapRatings {
  Rating mean_iou{}, accuracy{};
  double guess_accuracy = 0;  // the pixel accuracy of predicting the commonest class everywhere
  std::size_t complete = 0;   // images with complete labels; if 0, area fractions are untested
  Rating share_error{};       // the mean absolute error of the area fractions
  std::optional<double> guess_error{};  // `share_error` of a constant guess of the area fractions
  std::optional<LearnedOn> learned_on{};
};

// The relative error of a quantity of objects, such as their count: found / labelled - 1.
struct ObjectError {
  double of_all = 0;           // with the objects of all images together
  double in_median_image = 0;  // the median of the images' absolute errors
};

// The scores of the found objects against the labelled ones, over at least one image.
struct ObjectRatings {
  Rating precision{};  // average precision: mean of the images with labelled or found objects
  double pooled_precision = 0;
  std::size_t labelled = 0, found = 0;
  decltype(ObjectCounts::fates) fates{};
  std::size_t right_class = 0;  // matched objects that also have the right class
  ObjectError count{}, median_diameter{};
  // Per class, the absolute error of its share of an image's objects, averaged with the images'
  // labelled objects as weights. Empty unless there are several classes of objects.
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
  std::vector<ClassVerdict> classes;  // in the order of Trial::classes
  bool cross_validated = false;
  double chance = 0;                     // the score of guessing
  std::optional<MapRatings> maps;        // takes the place of `accuracy` if the task has maps
  std::optional<ObjectRatings> objects;  // in addition to `maps`; absent without labelled objects
  std::optional<Estimate> accuracy;      // balanced; absent if it cannot be estimated
  std::optional<Estimate> baseline;      // the balanced accuracy from brightness and colour alone
  std::optional<double> roc_auc;         // the mean over the classes that have one
  bool no_better_than_chance = false;
  MoreImages more_images = MoreImages::not_measured;
  std::optional<double> accuracy_with_half;  // after learning from half of the groups
  std::vector<std::uint32_t> weakest;   // the classes that need more images most, in that order
  std::vector<DoubtfulLabel> doubtful;  // the most doubtful first
  std::vector<VerdictWarning> warnings;
  bool on_seen_items = false;    // training has used tested items, so the accuracy promises nothing
  bool has_flawed_data = false;  // an image is in two classes, or a class is empty
  bool judges_labels = true;     // false: the items are unfamiliar, so `doubtful` stays empty
  std::optional<Answerable> answerable;     // absent without probabilities of new items
  bool found_groups = false;                // the groups were detected, and not stated by the user
  std::optional<double> accuracy_by_image;  // with folds that ignore the detected groups
  std::optional<double> seconds_per_image;  // the encoder's, estimated by auto/plan/budget.h
  std::optional<FirstLabels> first_labels;  // absent if no label has changed
  bool on_random_sample = false;   // only the randomly drawn labels test; the others are biased
  bool unknown_specimens = false;  // it is not known which images show the same specimen
  std::optional<double> accuracy_without_similar;  // with similar images held out together
  std::optional<LabelOrigins> label_origins;

  bool warns_of(std::string_view kind) const {
    return std::ranges::count(warnings, kind, &VerdictWarning::kind) > 0;
  }
};

}  // namespace frag::trainer
