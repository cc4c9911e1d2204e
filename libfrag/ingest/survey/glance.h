// SPDX-License-Identifier: Apache-2.0
//
// What a short look at an image tells: enough to know a mask or a thumbnail. Thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

namespace frag {

struct Glance {
  std::int64_t edge = 0;  // the longer one; 0 if the file cannot be read
  bool is_drawn = false;  // it has areas of one level each, unlike a photograph
  // A small copy with mean 0 and length 1; empty if the image is blank or very large.
  std::vector<double> sketch;
};

Glance glance_at(const std::filesystem::path& file);

// The correlation of two sketches, from -1 to 1; 0 if one is missing.
double likeness(const Glance& one, const Glance& other);

}  // namespace frag
