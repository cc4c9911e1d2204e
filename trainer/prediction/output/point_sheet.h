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

// That pixel of the map, in pixels of the image's file.
DrawnPoint drawn_point(std::string image, const Footprint& place, const LabelImage& map,
                       const Box& pixel);

// HTML: the pixel under a cross. It shows more for a model that looks `shrink` times as coarsely.
std::string picture_of_point(const DecodedSource& pixels, const Box& pixel, std::int64_t shrink,
                             std::size_t index);

// Writes the page and the record beside `table`. `then` is HTML, and says what follows the count.
void write_point_sheet(const std::filesystem::path& table, const PointRecord& record,
                       const std::vector<std::string>& pictures, const std::string& then);

}  // namespace frag::trainer
