// SPDX-License-Identifier: Apache-2.0
//
// What a verdict rests on: items with their classes, and what classifiers that had not seen them
// answered. A value.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace frag::trainer {

// A column of the table of labels that is neither path, class nor group.
struct Column {
  std::string name;
  std::vector<std::string> values;  // empty text: unknown
};

// Each vector below `classes` has one entry or row per item, or is empty if it is unknown.
struct Trial {
  std::string unit = "image";  // what an item is: "image", "fragment" or "group"
  std::vector<std::string> classes;

  std::vector<std::string> names;      // for people
  std::vector<std::uint32_t> truth;    // class numbers
  std::vector<std::uint32_t> groups;   // any numbers; items of one group are not independent
  std::vector<std::uint32_t> sources;  // in the catalogue; of a group, its first one
  // The fold that held the item out, from 0. Empty if one network answered for all.
  std::vector<std::uint32_t> folds;

  // [items, classes]. Empty if a class has too few groups to estimate the accuracy.
  std::vector<float> probabilities;
  // The same from classifiers that learned from half of the groups of each class.
  std::vector<float> with_half;

  // What could give the class away. `moments` is [items, 2 * channels], as in FragmentSet.
  std::vector<float> moments;
  std::vector<double> pixel_sizes;  // micrometres; 0: unknown
  std::vector<std::int64_t> widths, heights;
  std::vector<Column> columns;
  // The baseline's classes. Empty: they follow from the moments.
  std::vector<std::uint32_t> baseline;

  // If the items are fragments of the dataset: their ids, and the texts that follow their names.
  std::vector<std::uint64_t> ids;
  std::vector<std::string> places;
  std::vector<std::string> group_names;  // by the numbers in `groups`; may end early
};

}  // namespace frag::trainer
