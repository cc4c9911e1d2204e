// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/vips_page.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <string>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/image/formats/tiff_tags/tags.h"
#include "libfrag/image/pixel_scale.h"

namespace frag {
namespace {

using vips::VImage;

[[noreturn]] void bad_page(const std::string& why) {
  throw Error(Errc::bad_input, why);
}

int int_or(const VImage& image, const char* field, int otherwise) {
  return image.get_typeof(field) != 0 ? image.get_int(field) : otherwise;
}

std::string text_or_empty(const VImage& image, const std::string& field) {
  return image.get_typeof(field.c_str()) != 0 ? image.get_string(field.c_str()) : std::string();
}

double number_or_zero(const VImage& image, const std::string& field) {
  return std::strtod(text_or_empty(image, field).c_str(), nullptr);
}

[[noreturn]] void bad_samples(VipsBandFormat format) {
  const char* what = "signed integers";
  if (vips_band_format_iscomplex(format)) {
    what = "complex numbers";
  } else if (vips_band_format_isfloat(format)) {
    what = "floating-point numbers";
  } else if (format == VIPS_FORMAT_UINT) {
    what = "32-bit integers";
  }
  bad_page(std::string("samples of ") + what +
           "; scale the values to 8 or 16 bits and save it again");
}

[[noreturn]] void bad_colours(const VImage& image) {
  switch (image.interpretation()) {
    case VIPS_INTERPRETATION_CMYK:
      bad_page("CMYK colours; convert it to RGB");
    case VIPS_INTERPRETATION_LAB:
    case VIPS_INTERPRETATION_LABS:
    case VIPS_INTERPRETATION_LABQ:
      bad_page("Lab colours; convert it to RGB");
    default:
      bad_page(
          std::to_string(image.bands()) +
          " channels that are neither grey nor RGB; save each channel as a separate page or file");
  }
}

bool is_gray(VipsInterpretation interpretation) {
  return interpretation == VIPS_INTERPRETATION_B_W || interpretation == VIPS_INTERPRETATION_GREY16;
}

bool is_rgb(VipsInterpretation interpretation) {
  return interpretation == VIPS_INTERPRETATION_sRGB || interpretation == VIPS_INTERPRETATION_RGB ||
         interpretation == VIPS_INTERPRETATION_RGB16 || interpretation == VIPS_INTERPRETATION_scRGB;
}

SampleKind kind_of(const VImage& image, Decoder decoder) {
  const VipsInterpretation colours = image.interpretation();
  const bool known = is_gray(colours) || is_rgb(colours);
  SampleKind kind;
  kind.colours = is_gray(colours) ? 1 : 3;
  kind.samples = image.bands();
  kind.alpha = kind.samples == kind.colours + 1;
  if (!known || (kind.samples != kind.colours && !kind.alpha)) {
    if (decoder == Decoder::v1 || (!known && colours != VIPS_INTERPRETATION_MULTIBAND))
      bad_colours(image);
    kind.colours = 0;
    kind.alpha = false;
  }
  if (image.format() != VIPS_FORMAT_UCHAR && image.format() != VIPS_FORMAT_USHORT)
    bad_samples(image.format());
  kind.wide = image.format() == VIPS_FORMAT_USHORT;
  // A PNM file declares its white, and libvips does not scale the samples. 0: a bilevel file.
  const int declared = int_or(image, "ppm-max-value", 0);
  kind.white = static_cast<std::uint16_t>(declared > 0 ? declared : kind.wide ? 65535 : 255);
  return kind;
}

// True if a TIFF page declares its extra sample as transparency; libvips assumes so for all. The
// tag ExtraSamples is 0 for data without a meaning.
bool declares_alpha(const VipsInput& input, std::uint32_t page) {
  constexpr std::uint64_t kExtraSamples = 338;
  TiffTags tags =
      input.file ? TiffTags(input.file, input.offset, input.count) : TiffTags(input.bytes);
  std::vector<TiffTag> directory = tags.next();
  for (std::uint32_t i = 0; i < page; ++i) directory = tags.next();
  return std::any_of(directory.begin(), directory.end(), [&tags](const TiffTag& tag) {
    return tag.number == kExtraSamples && tag.bytes <= 8 &&
           tags.value(tag).find_first_not_of('\0') != std::string::npos;
  });
}

bool is_tiff_file(const VipsInput& input) {
  return input.format->id == ImageFormat::tiff;
}

// Unless the extra sample is transparency, it is left out of an RGB page, and another channel of a
// grey one.
void drop_undeclared_alpha(const VipsInput& input, std::uint32_t page, SampleKind& kind) {
  if (!is_tiff_file(input) || !kind.alpha || declares_alpha(input, page)) return;
  kind.alpha = false;
  if (kind.colours == 1) kind.colours = 0;
}

ScaleHints scale_of(const VImage& image, const std::string& first_description) {
  ScaleHints hints;
  hints.slide_micrometres = number_or_zero(image, "openslide.mpp-x");
  hints.description = text_or_empty(image, VIPS_META_IMAGEDESCRIPTION);
  if (hints.description.empty()) hints.description = first_description;
  hints.per_unit_x = image.xres();
  hints.per_unit_y = image.yres();
  hints.unit_named = image.get_typeof(VIPS_META_RESOLUTION_UNIT) != 0;
  return hints;
}

// The offset that OpenSlide states in `field`, or 0 if it is not within `edge` pixels.
std::int64_t origin_of(const VImage& image, const std::string& field, int edge) {
  const double origin = number_or_zero(image, field);
  return origin > 0 && origin < edge ? std::llround(origin) : 0;
}

// True if `level` may be a smaller copy of `base`: its size is that of `base` divided by the same
// whole number in both directions, within the rounding errors of repeated halving.
bool is_reduced(const VImage& base, const VImage& level) {
  const double factor = std::round(static_cast<double>(base.width()) / level.width());
  return factor >= 2 && base.bands() == level.bands() && base.format() == level.format() &&
         std::abs(level.width() * factor - base.width()) <= factor &&
         std::abs(level.height() * factor - base.height()) <= factor;
}

VImage open_header(const VipsInput& input, const VipsPart& part) {
  return open_picture(input, part, VIPS_ACCESS_RANDOM).image;
}

bool is_page_pyramid(const VipsInput& input, const VImage& first, int pages) {
  int width = first.width();
  for (int page = 1; page < pages; ++page) {
    const VImage level = open_header(input, {page});
    if (level.width() >= width || !is_reduced(first, level)) return false;
    width = level.width();
  }
  return pages > 1;
}

// The parts that may be levels of a page. Those of a TIFF still need is_reduced().
std::vector<VipsPart> level_parts(const VipsInput& input, const VImage& image, std::uint32_t page,
                                  bool pages_are_levels) {
  const int number = static_cast<int>(page);
  std::vector<VipsPart> parts = {{number}};
  if (input.format->vips.level_option != nullptr) {
    const int levels = !input.slide.empty()
                           ? static_cast<int>(number_or_zero(image, "openslide.level-count"))
                           : int_or(image, VIPS_META_N_PAGES, 1);
    for (int level = 1; level < levels; ++level) parts.push_back({number, -1, level});
  } else if (pages_are_levels) {
    for (int level = 1; level < int_or(image, VIPS_META_N_PAGES, 1); ++level)
      parts.push_back({level});
  } else if (input.format->vips.subifd_option != nullptr) {
    for (int subifd = 0; subifd < int_or(image, VIPS_META_N_SUBIFDS, 0); ++subifd) {
      parts.push_back({number, subifd});
    }
  }
  return parts;
}

void add_level(VipsPage& page, const VImage& base, const VImage& image, const VipsPart& part) {
  const double across = static_cast<double>(base.width()) / image.width();
  const double down = static_cast<double>(base.height()) / image.height();
  PageLevel level{image.width(), image.height(), (across + down) / 2};
  if (page.orientation.transposed()) std::swap(level.width, level.height);
  page.info.levels.push_back(level);
  page.parts.push_back(part);
}

// Refuses a whole slide that is not read through OpenSlide: its pages are levels, a label and an
// overview, in an order that depends on the vendor.
void refuse_slide(const VipsInput& input, const VipsPicture& picture) {
  if (!is_tiff_file(input) || !picture.by_region) return;
  if (!text_or_empty(picture.image, VIPS_META_IMAGEDESCRIPTION).starts_with("Aperio")) return;
  bad_page(
      "a whole slide (Aperio), which can only be read as a separate file; extract it, or rename it "
      "to .svs");
}

}  // namespace

VipsPages survey_pages(const VipsInput& input) {
  const VipsPicture picture = open_picture(input, {}, VIPS_ACCESS_RANDOM);
  const VImage& first = picture.image;
  refuse_slide(input, picture);
  VipsPages pages;
  if (input.format->vips.level_option != nullptr) return pages;
  const int count = int_or(first, VIPS_META_N_PAGES, 1);
  pages.are_levels = is_tiff_file(input) && is_page_pyramid(input, first, count);
  if (!pages.are_levels) pages.count = static_cast<std::uint32_t>(count);
  pages.description = text_or_empty(first, VIPS_META_IMAGEDESCRIPTION);
  return pages;
}

VipsPage describe_page(const VipsInput& input, std::uint32_t page, const VipsPages& pages) {
  const VipsPart first{static_cast<int>(page)};
  const VipsPicture picture = open_picture(input, first, VIPS_ACCESS_RANDOM);
  const VImage& base = picture.image;
  VipsPage described;
  described.kind = kind_of(base, input.decoder);
  // Decoder 1 takes any extra sample for transparency.
  if (input.decoder >= Decoder::v2) drop_undeclared_alpha(input, page, described.kind);
  described.orientation = Orientation(int_or(base, VIPS_META_ORIENTATION, 1));
  described.info.is_turned = !described.orientation.upright();
  for (const VipsPart& part : level_parts(input, base, page, pages.are_levels)) {
    const VImage level = part == first ? base : open_header(input, part);
    // The sub-directories of a TIFF may contain any image.
    const bool belongs = part == first || !is_tiff_file(input) || is_reduced(base, level);
    if (belongs) add_level(described, base, level, part);
  }
  PageInfo& info = described.info;
  info.width = info.levels.front().width;
  info.height = info.levels.front().height;
  info.channels = described.kind.colours;
  info.has_opacity = described.kind.alpha && input.slide.empty();
  // The alpha of a slide only marks what was not scanned.
  described.may_have_dye =
      described.kind.alpha && input.decoder >= Decoder::v3 && input.slide.empty();
  if (info.channels == 0 || described.may_have_dye)
    info.names.resize(static_cast<std::size_t>(described.kind.samples));
  info.bits = described.kind.wide ? 16 : 8;
  const ScaleHints scale = scale_of(base, pages.description);
  info.micrometres_per_pixel = micrometres_per_pixel(scale);
  info.has_oblong_pixels = has_oblong_pixels(scale);
  info.by_region = picture.by_region && input.format->vips.by_region;
  if (input.decoder >= Decoder::v3) {
    info.origin_x = origin_of(base, "openslide.bounds-x", base.width());
    info.origin_y = origin_of(base, "openslide.bounds-y", base.height());
  }
  return described;
}

}  // namespace frag
