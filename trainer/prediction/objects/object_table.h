// SPDX-License-Identifier: Apache-2.0
//
// A row for each object of an image, or for each of its connected regions. `predict` measures it,
// and a study reads it (docs/reference/objects.md). Values.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "libfrag/image/objects/connected_regions.h"
#include "libfrag/image/objects/object_levels.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

struct ObjectTable {
  MapRegions shapes{};
  std::vector<std::string> channels{};
  std::vector<ObjectLevels> levels{};  // [objects, channels], over the pixels of the map
  int bits = 0;                        // of these levels, as in LevelBlock
  bool has_solidity = true;            // false for a table of 0.7.0, which has only the convexity

  void erase_smaller(double least_area);

  // Only a study needs the lengths and crossings of the test lines, which are most of a small
  // table.
  std::string bytes(bool with_lines = true) const;
  // Errc::bad_input if they are damaged.
  static ObjectTable from_bytes(std::string bytes, std::size_t classes);
};

// Reads all channels of the picture's file. Without `objects`, it takes the regions of the map.
// The objects in `covered` are measured there, except for their rings. `remarks` gets what the user
// should know of the levels.
ObjectTable measure_objects(const Picture& picture, const LabelImage& map, const ObjectMap* objects,
                            std::span<const ObjectMap> covered, int ring,
                            std::vector<PictureRemark>& remarks);

// The columns with numbers, for tables whose images may have other channels.
class ObjectColumns {
 public:
  // From x to weight; the others are levels.
  static constexpr std::size_t kOfShape = 10;

  // Lengths are in micrometres, or else in pixels.
  explicit ObjectColumns(bool in_micrometres);
  // Adds the channels that it lacks so far.
  void add(const ObjectTable& table);
  // Whether the levels of a column have another type in some tables than in others.
  bool mixes_bits() const { return bits_.size() > 1; }

  const std::vector<std::string>& titles() const { return titles_; }
  const std::vector<std::string>& channels() const { return channels_; }
  // The column that says whether the levels of this one are saturated; it is one of levels.
  std::size_t saturation_of(std::size_t column) const;
  // NaN where the table has no value.
  std::vector<double> row_of(const ObjectTable& table, std::size_t row,
                             const Footprint& place) const;

 private:
  bool in_micrometres_;
  std::vector<std::string> channels_, titles_;
  std::set<int> bits_;
};

}  // namespace frag::trainer
