// SPDX-License-Identifier: Apache-2.0
//
// What a verdict rests on: items with their labels, and what models that had not seen them
// answered. A value.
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

inline constexpr double kUsualTargetAccuracy = 0.95;

// A column of the table of labels that is neither path, class nor group.
struct Column {
  std::string name;
  std::vector<std::string> values;  // empty text: unknown
};

// A whole image in grey, resized to a square: [kSketchEdge, kSketchEdge] row by row.
using Sketch = std::vector<std::uint8_t>;
inline constexpr std::size_t kSketchEdge = 128;

// Of an image with complete labels. It leaves room for unlabelled borders between classes.
inline constexpr double kCompleteShare = 0.8;

// An image's map against its labels.
struct TestedMap {
  PixelCounts counts;   // at least one pixel
  double coverage = 1;  // the share of all its pixels that have a label
  // By class; empty unless its labels are complete.
  std::vector<RegionSizes> labelled_sizes{}, mapped_sizes{};
  ObjectCounts objects{};  // if the target is the object

  // Whether its labels cover enough of it to tell area fractions.
  bool is_complete() const { return coverage >= kCompleteShare; }
  // From 0 to 1, to find the worst images.
  double score() const { return objects.empty() ? counts.accuracy() : objects.precision(); }
};

// The delivered network of pixels went on to learn after its test, also from the tested images.
struct LearnedOn {
  std::uint64_t tested_images = 0,
                tested_fragments = 0;       // that the tested network had learned from
  std::uint64_t images = 0, fragments = 0;  // the same for the delivered one
  std::uint64_t images_by_classifier = 0;   // that count with a map of the classifier before it
  std::uint64_t networks = 1;  // were tested: the others were trained alike, without other images
};

// Each vector below `classes` has one entry or row per item, or is empty if it is unknown. If the
// task has maps, the items are images, and `maps` takes the place of `truth` and the
// probabilities.
struct Trial {
  Target target = Target::item;
  std::string unit = "image";  // what an item is: "image", "fragment" or "group"
  std::vector<std::string> classes;

  std::vector<std::string> names;      // for people
  std::vector<std::uint32_t> truth;    // class numbers
  std::vector<std::uint32_t> groups;   // any numbers; items of one group are not independent
  std::vector<std::uint32_t> sources;  // in the catalogue; of a group, its first one
  // The fold that held the item out, from 0. Empty if one network answered for all.
  std::vector<std::uint32_t> folds;

  std::vector<TestedMap> maps;

  // [items, classes]. Empty if a class has too few groups to estimate the accuracy.
  std::vector<float> probabilities;
  // The same from classifiers that learned from half of the groups of each class.
  std::vector<float> with_half;
  // The same from folds that divide the groups which were found, and not stated.
  std::vector<float> by_image;
  bool found_groups = false;
  // No one has said which images show one specimen, and most were not placed in any. Then: the
  // same from folds that hold out similar images together.
  bool unknown_specimens = false;
  std::vector<float> without_similar;

  // What could give the class away. `moments` is [items, 2 * channels], as in FragmentSet.
  std::vector<float> moments;
  std::vector<double> pixel_sizes;  // micrometres; 0: unknown
  std::vector<std::int64_t> widths, heights;
  std::vector<Column> columns;
  std::vector<std::string> formats;  // of the files, as "png"
  std::vector<Sketch> sketches;      // empty but for at most one item of each group and class
  // The baseline's classes. Empty: they follow from the moments.
  std::vector<std::uint32_t> baseline;

  // If the items are fragments of the dataset: their ids, and the texts that follow their names.
  std::vector<std::uint64_t> ids;
  std::vector<std::string> places;
  std::vector<std::string> group_names;  // by the numbers in `groups`; may end early

  double target_accuracy = kUsualTargetAccuracy;  // of the answers that need no check
  bool is_foreign = false;                        // far too many items are unlike those in training
  // By class, the constant guess of the area fractions. Empty: for each image, the mean of the
  // other groups.
  std::vector<double> guessed_shares;
  // Maps of more groups like these, by any classifier. Few groups may be alike by chance, so they
  // are taken to vary at least as much as those.
  std::shared_ptr<const Trial> more_groups;
  std::optional<LearnedOn> learned_on;
  std::vector<std::string> classes_of_objects;  // their labels tell single objects apart

  std::size_t size() const { return maps.empty() ? truth.size() : maps.size(); }
  // Its name, or else its number; empty if groups are unknown.
  std::string group_name(std::size_t item) const;
};

// The rows of these items, of `width` entries each.
template <class T>
std::vector<T> rows_at(const std::vector<T>& all, std::size_t width,
                       const std::vector<std::uint32_t>& items) {
  std::vector<T> rows;
  for (const std::uint32_t i : items)
    rows.insert(rows.end(), all.data() + i * width, all.data() + (i + 1) * width);
  return rows;
}

// The trial of these items alone, which are at least one.
Trial part_of(const Trial& trial, const std::vector<std::uint32_t>& items);

// The mean area fractions of the maps with complete labels, without those of one group; empty if
// there are none.
std::vector<double> mean_shares(const Trial& trial, std::optional<std::uint32_t> without = {});

}  // namespace frag::trainer
