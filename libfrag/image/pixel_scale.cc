// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/pixel_scale.h"

#include <cmath>
#include <string_view>
#include <vector>

#include "libfrag/image/formats/tiff_tags/length_unit.h"
#include "libfrag/image/formats/tiff_tags/ome.h"

namespace frag {
namespace {

constexpr double kFinest = 1e-6;    // micrometres
constexpr double kCoarsest = 1000;  // micrometres
constexpr double kPaper = 10;       // micrometres; coarser resolutions describe the size on paper

double plausible(double micrometres) {
  return micrometres >= kFinest && micrometres <= kCoarsest ? micrometres : 0;
}

// The text between `key` and `end`; empty if `key` is missing.
std::string_view value_after(std::string_view text, std::string_view key, char end) {
  const std::size_t at = text.find(key);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + key.size());
  return text.substr(0, text.find(end));
}

double from_ome(const ScaleHints& hints) {
  const std::vector<OmeImage> images = read_ome(hints.description, 0, 1);
  return images.empty() ? 0 : plausible(images.front().micrometres_per_pixel);
}

bool square(const ScaleHints& hints) {
  return hints.per_unit_x > 0 &&
         std::abs(hints.per_unit_x - hints.per_unit_y) <= 0.01 * hints.per_unit_x;
}

double from_imagej(const ScaleHints& hints) {
  const std::string_view description = hints.description;
  if (!description.starts_with("ImageJ") || hints.unit_named || !square(hints)) return 0;
  std::string_view unit = value_after(description, "\nunit=", '\n');
  if (unit.ends_with('\r')) unit.remove_suffix(1);
  return plausible(micrometres_in(unit) / hints.per_unit_x);
}

double from_resolution(const ScaleHints& hints) {
  if (!hints.unit_named || !square(hints)) return 0;
  const double micrometres = plausible(1000 / hints.per_unit_x);
  // Resolutions are stored as fractions or floats, so 2,540 dpi may be slightly off.
  return micrometres <= kPaper * 1.0001 ? micrometres : 0;
}

}  // namespace

double micrometres_per_pixel(const ScaleHints& hints) {
  if (const double slide = plausible(hints.slide_micrometres); slide > 0) return slide;
  if (const double ome = from_ome(hints); ome > 0) return ome;
  if (const double imagej = from_imagej(hints); imagej > 0) return imagej;
  if (const double own = plausible(hints.microscope_micrometres); own > 0) return own;
  return from_resolution(hints);
}

bool has_oblong_pixels(ScaleHints hints) {
  if (micrometres_per_pixel(hints) > 0) return false;
  const std::vector<OmeImage> images = read_ome(hints.description, 0, 1);
  if (hints.per_unit_y > 0) hints.per_unit_y = hints.per_unit_x;
  return hints.is_oblong_by_microscope || (!images.empty() && images.front().is_oblong) ||
         micrometres_per_pixel(hints) > 0;
}

}  // namespace frag
