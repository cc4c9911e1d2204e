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
  int bits = 0;                        // of the levels: 8, 16, or 32 for floating point
  bool has_solidity = true;            // false for a table of 0.7.0, which has only the convexity

  void erase_smaller(double least_area);

  // Serialises the table. Only a study needs `with_lines`: the lengths and crossings of the test
  // lines, which are most of a small table.
  std::string bytes(bool with_lines = true) const;
  // Parses the result of bytes(). Errc::bad_input if it is damaged.
  static ObjectTable from_bytes(std::string bytes, std::size_t classes);
};

// Measures the shapes of `objects`, or if that is null of the map's regions, and their levels in
// all channels of the picture's file. `covered` has the whole shapes of overlapped objects, which
// count instead, except for their rings. `remarks` gets notes and warnings on the levels.
ObjectTable measure_objects(const Picture& picture, const LabelImage& map, const ObjectMap* objects,
                            std::span<const ObjectMap> covered, int ring,
                            std::vector<PictureRemark>& remarks);

// The numeric columns of a table of objects, over images that may differ in their channels.
class ObjectColumns {
 public:
  // The number of leading columns, x to weight, on position and shape. The others are levels.
  static constexpr std::size_t kOfShape = 10;

  explicit ObjectColumns(bool in_micrometres);
  // Adds columns for those channels of `table` that have none yet.
  void add(const ObjectTable& table);
  // Whether the added tables differ in the bit depth of their levels.
  bool mixes_bits() const { return bits_.size() > 1; }

  const std::vector<std::string>& titles() const { return titles_; }
  const std::vector<std::string>& channels() const { return channels_; }
  // Returns the index of the column saturated_CHANNEL that belongs to `column`, a column of levels.
  std::size_t saturation_of(std::size_t column) const;
  // Returns one object's values in the order of titles(); NaN for a channel that the table lacks.
  std::vector<double> row_of(const ObjectTable& table, std::size_t row,
                             const Footprint& place) const;

 private:
  bool in_micrometres_;
  std::vector<std::string> channels_, titles_;
  std::set<int> bits_;
};

}  // namespace frag::trainer
