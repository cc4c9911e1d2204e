// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/area_table.h"

#include <cmath>
#include <numeric>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"

namespace frag::trainer {

void ClassAreas::add(const std::vector<std::uint64_t>& pixels, double micrometres_per_pixel) {
  ++images_;
  pixel_sizes_.insert(micrometres_per_pixel);
  pixels_.resize(pixels.size());
  square_micrometres_.resize(pixels.size());
  is_measured_ = is_measured_ && micrometres_per_pixel > 0;
  for (std::size_t c = 0; c < pixels.size(); ++c) {
    pixels_[c] += pixels[c];
    square_micrometres_[c] +=
        static_cast<double>(pixels[c]) * micrometres_per_pixel * micrometres_per_pixel;
  }
}

std::uint64_t ClassAreas::all_pixels() const {
  return std::reduce(pixels_.begin(), pixels_.end());
}

std::vector<double> ClassAreas::shares() const {
  return is_measured_ ? counted_.shares_of(square_micrometres_) : shares_of_pixels();
}

std::vector<double> ClassAreas::shares_of_pixels() const {
  return counted_.shares_of({pixels_.begin(), pixels_.end()});
}

double ClassAreas::square_micrometres() const {
  if (pixel_sizes_.size() != 1) return 0;
  return std::reduce(square_micrometres_.begin(), square_micrometres_.end());
}

std::string ClassAreas::header(std::vector<std::string> first,
                               const std::vector<std::string>& classes) {
  for (const char* prefix : {"share_", "pixels_", "um2_"}) {
    for (const std::string& name : classes) first.push_back(prefix + name);
  }
  return csv_line(first);
}

std::string ClassAreas::line(std::vector<std::string> first) const {
  constexpr int kDecimals = 6;
  for (const double share : shares())
    first.push_back(std::isnan(share) ? "" : format_fixed(share, kDecimals));
  for (const std::uint64_t count : pixels_) first.push_back(std::to_string(count));
  for (const double area : square_micrometres_)
    first.push_back(is_measured_ ? shortest_text(static_cast<float>(area)) : "");
  return csv_line(first);
}

Json ClassAreas::json(Json first, const std::vector<std::string>& classes) const {
  const std::vector<double> all = shares();
  for (std::size_t c = 0; c < classes.size(); ++c) {
    first["shares"][classes[c]] = std::isnan(all[c]) ? Json() : Json(all[c]);
    first["pixels"][classes[c]] = pixels_[c];
    first["um2"][classes[c]] = is_measured_ ? Json(square_micrometres_[c]) : Json();
  }
  return first;
}

}  // namespace frag::trainer
