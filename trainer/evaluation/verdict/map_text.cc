// SPDX-License-Identifier: Apache-2.0
//
// A verdict on maps, for people.
#include <algorithm>
#include <map>

#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/evaluation/verdict/map_measures.h"
#include "trainer/evaluation/verdict/map_ratings.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer::of_pixels {
namespace {

std::string in_points(double share) {
  return format_fixed(100 * share, share < 0.01 ? 2 : 1);
}

std::string sentence_on_shares(const MapRatings& maps, std::size_t images) {
  if (maps.complete == 0) {
    return "Area fractions are untested, since the labels cover only parts of the images. A point "
           "count tests and corrects them: <predict.points>."_spelled;
  }
  const std::optional<Interval>& interval = maps.share_error.interval;
  return "The area fraction of a class in an image is off by " + in_points(maps.share_error.value) +
         " percentage points on average" +
         (interval ? " (" + in_points(interval->low) + " to " + in_points(interval->high) + ")"
                   : "") +
         (maps.complete < images
              ? ", in the " + count_of(maps.complete, "image") + " with complete labels"
              : "") +
         (maps.guess_error ? "; a constant guess is off by " + in_points(*maps.guess_error) : "") +
         ".";
}

std::string sentence_on_overlap(const Verdict& verdict) {
  const MapRatings& maps = verdict.maps.value();
  const std::optional<Interval>& interval = maps.mean_iou.interval;
  const std::string omitted = of_pixels::omitted_text(verdict);
  return (maps.complete == 0 ? "On the labelled pixels, the mean IoU is " : "The mean IoU is ") +
         format_fixed(maps.mean_iou.value, 3) +
         (interval ? " (95 % interval: " + overlap_range(*interval) + ")" : "") + ", and " +
         in_points(maps.accuracy.value) + " %" +
         (maps.complete == 0              ? ""
          : maps.complete < verdict.items ? " of the labelled pixels"
                                          : " of the pixels") +
         " are right" + (omitted.empty() ? "." : ", without " + omitted + ".");
}

std::string sentence_on_test(const Verdict& verdict) {
  return "This was measured on " + count_of(verdict.items, "image") + " of " +
         count_of(verdict.groups, "specimen") +
         (verdict.cross_validated ? ", each held out once." : ".");
}

// By the number and D50; the table has the other measures.
std::string sentence_on_sizes(const Verdict& verdict) {
  std::map<std::string, std::vector<std::string>> names;
  for (const ClassVerdict& one : verdict.classes) {
    const std::string of_median = one.sizes.grade(kMedianMeasure);
    names[of_median == "off" ? of_median : one.sizes.grade(kNumberMeasure)].push_back(
        short_name(one.name));
  }
  std::vector<std::string> parts;
  for (const auto& [grade, words] : {std::pair{"good", "within 10 % of the masks' for "},
                                     {"off", "not both within 10 % of the masks' for "},
                                     {"doubtful", "doubtful, since objects seem to touch, for "}}) {
    if (names.contains(grade)) parts.push_back(words + one_line(join(names[grade], ", "), 200));
  }
  if (verdict.maps.value().complete == 0)
    return "The numbers and sizes of regions are untested; that takes complete labels of a few "
           "images, which may be small.";
  if (parts.empty()) return "The numbers and sizes of regions are untested.";
  return "The number and the median size of regions are " + join(parts, "; they are ") + ".";
}

std::string text_of_class_rows(std::vector<std::vector<std::string>> rows) {
  TextTable classes(rows.front());
  for (std::size_t i = 1; i < rows.size(); ++i) {
    rows[i].front() = short_name(rows[i].front());
    classes.add(std::move(rows[i]));
  }
  return classes.text();
}

}  // namespace

std::string omitted_text(const Verdict& verdict) {
  std::vector<std::string> names;
  for (const ClassVerdict& one : verdict.classes) {
    if (!one.iou) names.push_back(short_name(one.name));
  }
  if (names.empty()) return "";
  return (names.size() == 1 ? "the class " : "the classes ") + one_line(join(names, ", "), 200);
}

std::string sentence_on_learning(const LearnedOn& more) {
  const std::string folds =
      more.networks == 1 ? ""
                         : "In a cross-validation, " + format_count(more.networks) +
                               " networks were trained alike and tested on different specimens. ";
  return folds + (folds.empty() ? "The tested network" : "One of them") + " had learned from " +
         count_of(more.tested_fragments, "fragment") + " of " +
         (more.tested_images == 1
              ? "one other image"
              : (folds.empty() ? "the other " : "") + count_of(more.tested_images, "image")) +
         ". The delivered one went on to " + format_count(more.fragments) + " fragments of all " +
         format_count(more.images) +
         ", so it is usually a little better, but it could not be tested again.";
}

std::vector<std::string> sentences(const Verdict& verdict) {
  if (!verdict.maps) {
    return {"One image cannot test a classifier, so its maps and area fractions are untested.",
            "Label a second image, or count points: <predict.points>."_spelled};
  }
  const MapRatings& maps = *verdict.maps;
  const std::string omitted = of_pixels::omitted_text(verdict);
  if (!tells_classes_apart(verdict)) {
    return {
        "The labels of the test lack " + omitted + ", so the maps and area fractions are untested.",
        "Of the one class that they have, " + in_points(maps.accuracy.value) +
            " % of the pixels are right.",
        "Label the other classes in more images, or count points: <predict.points>."_spelled};
  }
  std::vector<std::string> all{sentence_on_overlap(verdict),
                               "Calling every pixel the commonest class gives " +
                                   format_fixed(verdict.chance, 3) + " and " +
                                   in_points(maps.guess_accuracy) + " %.",
                               sentence_on_shares(maps, verdict.items), sentence_on_sizes(verdict),
                               sentence_on_test(verdict)};
  if (const std::optional<LearnedOn>& more = maps.learned_on) {
    all.push_back(sentence_on_learning(*more));
    if (more->images_by_classifier > 0)
      all.push_back("For " + count_of(more->images_by_classifier, "image") +
                    ", the figures are those of a simpler classifier, which did better on the "
                    "other held-out specimens. So no image tests a model that it has chosen.");
    if (verdict.groups == 1)
      all.emplace_back(
          "The one held-out specimen has also favoured the network over a simpler classifier, "
          "which "
          "may flatter it slightly.");
  }
  return all;
}

std::vector<std::string> short_sentences(const Verdict& verdict) {
  if (!verdict.maps || !tells_classes_apart(verdict)) return sentences(verdict);
  const auto iou_of = [](const ClassVerdict& one) { return one.iou ? one.iou->value : 2; };
  const auto weakest = std::ranges::min_element(verdict.classes, {}, iou_of);
  return {sentence_on_overlap(verdict),
          "The lowest IoU (intersection over union) is " + format_fixed(iou_of(*weakest), 3) +
              ", for " + short_name(weakest->name) + ".",
          sentence_on_shares(*verdict.maps, verdict.items), sentence_on_test(verdict)};
}

std::vector<std::vector<std::string>> class_rows(const Verdict& verdict) {
  if (!verdict.maps) return {};
  const bool has_shares = verdict.maps->complete > 0;
  std::vector<std::vector<std::string>> rows{{"class", "IoU", "interval", "Dice"}};
  if (has_shares) rows[0].insert(rows[0].end(), {"labelled", "mapped", "off by"});
  for (const ClassVerdict& one : verdict.classes) {
    const std::optional<Rating>& iou = one.iou;
    rows.push_back({one.name, iou ? format_fixed(iou->value, 3) : "-",
                    iou && iou->interval ? overlap_range(*iou->interval) : "-",
                    iou ? format_fixed(dice_of(iou->value), 3) : "-"});
    if (!has_shares) continue;
    rows.back().insert(rows.back().end(),
                       {in_points(one.labelled_share) + " %", in_points(one.predicted_share) + " %",
                        in_points(one.share_error)});
  }
  return rows;
}

std::vector<std::vector<std::string>> size_rows(const Verdict& verdict) {
  std::vector<std::vector<std::string>> rows{
      {"class", "regions", "number", "D10", "D50", "D90", "aspect", "chord"}};
  for (const ClassVerdict& one : verdict.classes) {
    if (one.sizes.grade(kInterceptMeasure) == "untested") continue;
    rows.push_back(
        {one.name, one.sizes.labelled[kNumberMeasure] ? format_count(one.sizes.regions) : "-"});
    for (std::size_t m = 0; m < kSizeMeasures.size(); ++m)
      rows.back().push_back(one.sizes.grade(m) == "untested" ? "-" : one.sizes.deviation(m));
  }
  if (rows.size() == 1) rows.clear();
  return rows;
}

std::vector<std::string> details(const Verdict& verdict) {
  if (!verdict.maps) return {};
  std::vector<std::string> all{"IoU is the overlap of map and labels, divided by their union.\n" +
                               text_of_class_rows(class_rows(verdict))};
  if (const auto rows = size_rows(verdict); !rows.empty())
    all.push_back(kCaptionOfSizes + (":\n" + text_of_class_rows(rows)));
  return all;
}

}  // namespace frag::trainer::of_pixels
