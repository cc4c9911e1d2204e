// SPDX-License-Identifier: Apache-2.0
//
// Samples the points of a point count while the images pass by. Each point is any of their pixels
// with equal chance, independently of the others. The same images and seed give the same points.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/random.h"
#include "trainer/evaluation/point_count/point_record.h"
#include "trainer/prediction/input/picture.h"
#include "trainer/prediction/output/area_table.h"
#include "trainer/prediction/pixel_map.h"

namespace frag::trainer {

class PointDraw {
 public:
  // Errc::usage unless `table` is a new CSV file: an existing one may hold a person's work.
  PointDraw(std::filesystem::path table, std::vector<std::string> classes, std::int64_t shrink,
            std::size_t count, std::uint64_t seed, std::vector<std::string> left_out);

  void add(const Picture& picture, const PixelMap& map);
  // Writes the table, its record and a page that shows each point. Needs at least one added image.
  void write();

 private:
  const std::filesystem::path table_;
  const std::int64_t shrink_;  // the surroundings shown of each point grow with this factor
  PointRecord record_;
  std::vector<std::string> pictures_;  // per point, as HTML
  ClassAreas areas_;
  SplitMix64 random_;
};

}  // namespace frag::trainer
