// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_tags/microscope.h"

#include <algorithm>
#include <bit>
#include <cctype>
#include <charconv>
#include <cmath>
#include <string>
#include <string_view>

#include "libfrag/base/recode.h"
#include "libfrag/base/text.h"
#include "libfrag/image/formats/tiff_tags/length_unit.h"

namespace frag {
namespace {

constexpr std::uint64_t kMostVendorBytes = std::uint64_t{16} << 20;
constexpr std::uint64_t kMostSisRecords = 256;
constexpr double kMetre = 1e6;  // micrometres

struct PictureSize {
  double width = 0, height = 0;
};

struct Quantity {
  double number = 0;
  std::string_view unit;
};

// The value after `key`, which must not be the end of a longer name. 0 if there is none.
Quantity quantity_after(std::string_view text, std::string_view key) {
  for (std::size_t at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
    const auto before = static_cast<unsigned char>(at == 0 ? '\n' : text[at - 1]);
    if (std::isalpha(before) != 0 || before == ' ') continue;
    std::string_view line = text.substr(at + key.size());
    line = trimmed(line.substr(0, line.find_first_of(std::string_view("\r\n\0", 3))));
    Quantity found;
    const char* end = std::from_chars(line.data(), line.data() + line.size(), found.number).ptr;
    found.unit = trimmed(line.substr(static_cast<std::size_t>(end - line.data())));
    return std::isfinite(found.number) ? found : Quantity();
  }
  return {};
}

double number_after(std::string_view text, std::string_view key) {
  return quantity_after(text, key).number;
}

double length_after(std::string_view text, std::string_view key) {
  const Quantity length = quantity_after(text, key);
  return length.number * micrometres_in(length.unit);
}

std::string_view from_section(std::string_view text, std::string_view heading) {
  const std::size_t at = text.find(heading);
  return at == std::string_view::npos ? text : text.substr(at);
}

MicroscopeNotes with_edges(double across, double down, std::int64_t data_bar, double factor = 1) {
  const bool is_square = down <= 0 || std::abs(across - down) <= 0.01 * across;
  return {is_square ? across * factor * kMetre : 0, data_bar, !is_square && across > 0};
}

std::int64_t bar_within(double rows, const PictureSize& size) {
  return rows >= 1 && rows < size.height ? static_cast<std::int64_t>(rows) : 0;
}

MicroscopeNotes from_fei(std::string_view text, const PictureSize& size) {
  const std::string_view scan = from_section(text, "[Scan]"), image = from_section(text, "[Image]");
  const double columns = number_after(image, "ResolutionX=");
  // Another program cropped or scaled the image, and kept the tag.
  if (columns > 0 && columns != size.width) return {};
  return with_edges(number_after(scan, "PixelWidth="), number_after(scan, "PixelHeight="),
                    bar_within(size.height - number_after(image, "ResolutionY="), size));
}

MicroscopeNotes from_zeiss(std::string_view text, const PictureSize& size) {
  if (const double own = length_after(text, "Image Pixel Size ="); own > 0) return {own, -1};
  if (const double field = length_after(text, "Width ="); field > 0)
    return {field / size.width, -1};
  // "Pixel Size" holds for an image that is 1,024 pixels wide.
  return {length_after(text, "Pixel Size =") * 1024 / size.width, -1};
}

MicroscopeNotes from_tescan(std::string_view text, const PictureSize& size) {
  return with_edges(number_after(text, "PixelSizeX="), number_after(text, "PixelSizeY="),
                    bar_within(number_after(text, "ImageStripSize="), size));
}

// The comment of Windows, in UTF-16. Its PixelSize is in nanometres.
MicroscopeNotes from_hitachi(std::string_view wide, const PictureSize& size) {
  constexpr double kNanometre = 1e-3;  // micrometres
  const std::string text = recode_to_utf8(wide, "UTF-16LE").text;
  const double columns = number_after(text, "DataSize=");
  const double pixel = kNanometre * number_after(text, "PixelSize=");
  const bool is_of_hitachi =
      text.contains("Condition=Vacc") || text.contains("DataDisplayCombine=");
  if (!is_of_hitachi || (columns > 0 && columns != size.width)) return {};
  return {pixel, number_after(text, "DataDisplayCombine=") == 1 ? -1 : 0};
}

// The little-endian number in `count` bytes from `at`; bytes beyond the end are 0.
std::uint64_t sis_number(std::string_view bytes, std::size_t at, std::size_t count) {
  std::uint64_t value = 0;
  for (std::size_t i = at + count; i-- > at;)
    value = value << 8 | (i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0);
  return value;
}

// The tag points to a header of 60 bytes and records of type, count and offset. Type 1 leads to
// the size of a pixel in metres: a power of ten, and a factor for each direction.
MicroscopeNotes from_sis(const TiffTags& tags, const TiffTag& tag) {
  const std::uint64_t at = tag.bytes == tag.value_bytes ? tags.integer(tag) : tag.at;
  const std::string head = tags.value({.at = at, .bytes = 60 + 8 * kMostSisRecords});
  if (!head.starts_with("SIS0")) return {};
  for (std::size_t i = 0; i < std::min(sis_number(head, 58, 2), kMostSisRecords); ++i) {
    if (sis_number(head, 60 + 8 * i, 2) != 1) continue;
    const std::string scale = tags.value({.at = sis_number(head, 64 + 8 * i, 4), .bytes = 28});
    const auto power = static_cast<std::int16_t>(sis_number(scale, 10, 2));
    return with_edges(std::bit_cast<double>(sis_number(scale, 12, 8)),
                      std::bit_cast<double>(sis_number(scale, 20, 8)), 0, std::pow(10.0, power));
  }
  return {};
}

MicroscopeNotes from_vendor_tag(const TiffTags& tags, TiffTag tag, const PictureSize& size) {
  tag.bytes = std::min(tag.bytes, kMostVendorBytes);
  switch (tag.number) {
    case 34680:
    case 34682:
      return from_fei(tags.value(tag), size);
    case 34118:
      return from_zeiss(tags.value(tag), size);
    case 50431:
      return from_tescan(tags.value(tag), size);
    case 40092:
      return from_hitachi(tags.value(tag), size);
    case kOlympusSisTag:
      return from_sis(tags, tag);
    default:
      return {};
  }
}

}  // namespace

MicroscopeNotes read_microscope(const TiffTags& tags, const std::vector<TiffTag>& directory) {
  const auto find = [&directory](std::uint64_t number) {
    return std::find_if(directory.begin(), directory.end(),
                        [number](const TiffTag& tag) { return tag.number == number; });
  };
  const auto edge = [&](std::uint64_t number) {
    const auto tag = find(number);
    return tag == directory.end() ? 0.0 : static_cast<double>(tags.integer(*tag) & UINT32_MAX);
  };
  const PictureSize size{edge(256), edge(257)};
  if (size.width < 1) return {};
  for (const std::uint64_t number : {34682, 34680, 34118, 50431, int{kOlympusSisTag}, 40092}) {
    const auto tag = find(number);
    if (tag == directory.end()) continue;
    MicroscopeNotes notes = from_vendor_tag(tags, *tag, size);
    if (!std::isfinite(notes.micrometres_per_pixel) || notes.micrometres_per_pixel < 0)
      notes.micrometres_per_pixel = 0;
    if (notes.micrometres_per_pixel > 0 || notes.data_bar > 0 || notes.is_oblong) return notes;
  }
  return {};
}

}  // namespace frag
