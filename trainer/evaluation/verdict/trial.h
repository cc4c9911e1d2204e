// SPDX-License-Identifier: Apache-2.0
//
// The input of a verdict: held-out items, their labels, and what was predicted for them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "trainer/data/settings/target.h"
#include "trainer/evaluation/metrics/object_counts.h"
#include "trainer/evaluation/metrics/pixel_counts.h"
#include "trainer/evaluation/metrics/region_sizes.h"

namespace frag::trainer {

inline constexpr double kDefaultTargetAccuracy = 0.95;

// A column of the table of labels that is neither path, class nor group.
struct Column {
  std::string name;
  std::vector<std::string> values;  // one per item; empty text: unknown
};

// A whole image in grey, resized to a square: [kSketchEdge, kSketchEdge] row by row.
using Sketch = std::vector<std::uint8_t>;
inline constexpr std::size_t kSketchEdge = 128;

// Labels are complete if they cover this share of an image. Borders may thus stay unlabelled.
inline constexpr double kCompleteShare = 0.8;

// One image's predicted map, compared with its labels.
struct TestedMap {
  PixelCounts counts;   // the confusion matrix, of at least one pixel
  double coverage = 1;  // the share of the image's pixels that have a label
  // The regions of each class in the labels and in the map. Empty unless the labels are complete.
  std::vector<RegionSizes> labelled_sizes{}, mapped_sizes{};
  ObjectCounts objects{};  // if the target is the object

  // Whether the labels cover enough of the image to test area fractions.
  bool is_complete() const { return coverage >= kCompleteShare; }
  // The image's average precision if it has objects, else its pixel accuracy. It ranks the images.
  double score() const { return objects.empty() ? counts.accuracy() : objects.precision(); }
};

// How much a U-Net had learned at its test, and how much after it went on with all images.
struct LearnedOn {
  std::uint64_t tested_images = 0,
                tested_fragments = 0;       // what the tested network had learned from
  std::uint64_t images = 0, fragments = 0;  // what the final network has learned from
  std::uint64_t images_by_classifier = 0;   // tested images scored by the first stage's classifier
  std::uint64_t networks = 1;               // how many were tested, each with other held-out images
};

// Each vector below `classes` has one entry or row per item, or is empty if it is unknown. If the
// task has maps, the items are images, and `maps` takes the place of `truth` and the
// probabilities.
struct Trial {
  Target target = Target::item;
  std::string unit = "image";  // what an item is: "image", "fragment" or "group"
  std::vector<std::string> classes;

  std::vector<std::string> names;      // of the items, for display
  std::vector<std::uint32_t> truth;    // class numbers
  std::vector<std::uint32_t> groups;   // any numbers; items of one group are not independent
  std::vector<std::uint32_t> sources;  // in the catalogue; for a group, its first source
  // The fold that held each item out, from 0. Empty if one model has predicted all items.
  std::vector<std::uint32_t> folds;

  std::vector<TestedMap> maps;

  // Held-out probabilities, [items, classes]. Empty if groups are too few to estimate the accuracy.
  std::vector<float> probabilities;
  // Probabilities from classifiers that learned from half of the groups of each class.
  std::vector<float> with_half;
  // Probabilities from folds by image, which divide the detected groups.
  std::vector<float> by_image;
  bool found_groups = false;  // the groups were detected, and not stated by the user
  // No one has said which images show one specimen, and most were not placed in any.
  bool unknown_specimens = false;
  std::vector<float> without_similar;  // probabilities from folds that keep similar images together

  // The mean and variance of each channel, [items, 2 * channels], to look for confounders.
  std::vector<float> moments;
  std::vector<double> pixel_sizes;  // micrometres; 0: unknown
  std::vector<std::int64_t> widths, heights;
  std::vector<Column> columns;
  std::vector<std::string> formats;  // of the files, as "png"
  std::vector<Sketch> sketches;      // empty but for at most one item of each group and class
  // The class that the brightness baseline predicts for each item. Empty: computed from `moments`.
  std::vector<std::uint32_t> baseline;

  // If the items are fragments of the dataset: their ids, and their positions as text for display.
  std::vector<std::uint64_t> ids;
  std::vector<std::string> places;
  std::vector<std::string> group_names;  // by the numbers in `groups`; the last ones may be missing

  double target_accuracy = kDefaultTargetAccuracy;  // of the answers that need no check
  bool is_foreign = false;  // far too many items are unlike those in training
  // The area fraction of each class in the constant guess that maps are compared with. Empty: each
  // image gets the mean of the other groups.
  std::vector<double> guessed_shares;
  // Tested maps of more groups, by any classifier; may be null. A few groups may be alike by
  // chance, so intervals assume that the trial's groups vary at least as much as these.
  std::shared_ptr<const Trial> more_groups;
  std::optional<LearnedOn> learned_on;
  std::vector<std::string> classes_of_objects;  // the classes whose labels tell objects apart

  std::size_t size() const { return maps.empty() ? truth.size() : maps.size(); }
  // The name of the group of `item`, or else that group's number; empty if groups are unknown.
  std::string group_name(std::size_t item) const;
};

// Gathers the rows `items` from `all`, a flat table with `width` entries per row.
template <class T>
std::vector<T> rows_at(const std::vector<T>& all, std::size_t width,
                       const std::vector<std::uint32_t>& items) {
  std::vector<T> rows;
  for (const std::uint32_t i : items)
    rows.insert(rows.end(), all.data() + i * width, all.data() + (i + 1) * width);
  return rows;
}

// A copy of `trial` with only `items`, which must not be empty.
Trial part_of(const Trial& trial, const std::vector<std::uint32_t>& items);

// The mean labelled area fraction of each class over the images with complete labels, except those
// of the group `without`. Empty if there are no such images.
std::vector<double> mean_shares(const Trial& trial, std::optional<std::uint32_t> without = {});

}  // namespace frag::trainer
