// SPDX-License-Identifier: Apache-2.0
//
// The area of each class in an image or a group, as CSV and JSON. Values and pure functions.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/evaluation/point_count/counted_classes.h"

namespace frag::trainer {

class ClassAreas {
 public:
  explicit ClassAreas(CountedClasses counted = {}) : counted_(std::move(counted)) {}

  // Adds an image with that many pixels per class. A pixel size of 0 is unknown.
  void add(const std::vector<std::uint64_t>& pixels, double micrometres_per_pixel);

  std::uint64_t images() const { return images_; }
  std::uint64_t all_pixels() const;
  // Returns each class's area fraction: by square micrometres if all images have a pixel size, else
  // by pixels. NaN for a class that is left out, and for all if no area counts.
  std::vector<double> shares() const;
  std::vector<double> shares_of_pixels() const;
  // Returns the total area of all classes; 0 unless all images have one and the same pixel size.
  double square_micrometres() const;

  // These append each class's share, pixels and µm² to `first`. Unknown values are empty, or null.
  static std::string header(std::vector<std::string> first,
                            const std::vector<std::string>& classes);
  std::string line(std::vector<std::string> first) const;
  Json json(Json first, const std::vector<std::string>& classes) const;

 private:
  CountedClasses counted_;
  std::uint64_t images_ = 0;
  std::vector<std::uint64_t> pixels_;
  std::vector<double> square_micrometres_;
  bool is_measured_ = true;
  std::set<double> pixel_sizes_;
};

}  // namespace frag::trainer
