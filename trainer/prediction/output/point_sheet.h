// SPDX-License-Identifier: Apache-2.0
//
// What a person gets for a point count: the table to fill in, and a page that shows each point.
#pragma once

#include <string>
#include <vector>

#include "trainer/evaluation/point_count/point_record.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// Numbers the labelled pixels of a map, tile by tile. The map must outlive it.
class PixelsOfMap {
 public:
  explicit PixelsOfMap(const LabelImage& map);
  Box at(std::int64_t number) const;

 private:
  const LabelImage& map_;
  std::vector<std::int64_t> before_{0};  // by tile
};

// Describes `pixel` of the map as a point: its position in the image's file, and its mapped class.
DrawnPoint drawn_point(std::string image, const Footprint& place, const LabelImage& map,
                       const Box& pixel);

// Returns HTML that shows `pixel` under a cross. The surroundings shown grow with `shrink`.
std::string picture_of_point(const DecodedSource& pixels, const Box& pixel, std::int64_t shrink,
                             std::size_t index);

// Writes the page of points and the record next to `table`. `then` is HTML that says what follows.
void write_point_sheet(const std::filesystem::path& table, const PointRecord& record,
                       const std::vector<std::string>& pictures, const std::string& then);

}  // namespace frag::trainer
