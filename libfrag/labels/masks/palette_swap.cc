// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/palette_swap.h"

#include <cstdint>

namespace frag {
namespace {

struct PalettePlace {
  std::size_t at = 0;
  std::size_t entries = 0;
  std::size_t step = 3;  // bytes per entry
  bool blue_first = false;
};

// Little-endian; 0 beyond the end.
std::size_t palette_number(const std::string& file, std::size_t at, std::size_t bytes = 1) {
  std::size_t number = 0;
  for (std::size_t i = 0; i < bytes && at + i < file.size(); ++i)
    number |= std::size_t{static_cast<std::uint8_t>(file[at + i])} << 8 * i;
  return number;
}

// The first header has 14 bytes; the second begins with its size.
PalettePlace bmp_palette(const std::string& file) {
  const std::size_t header = palette_number(file, 14, 4);
  const bool is_oldest = header == 12;
  const std::size_t bits = palette_number(file, is_oldest ? 24 : 28, 2);
  if (bits < 1 || bits > 8) return {};
  const std::size_t stated = is_oldest ? 0 : palette_number(file, 46, 4);
  return {14 + header, stated == 0 ? std::size_t{1} << bits : stated, is_oldest ? 3U : 4U, true};
}

// Also makes the image opaque. Extensions lie between the file's palette and the image's own.
PalettePlace gif_palette(std::string& file) {
  constexpr std::size_t kExtension = 0x21, kGraphicControl = 0xf9;
  const auto entries = [&file](std::size_t at) {
    const std::size_t flags = palette_number(file, at);
    return (flags & 0x80) == 0 ? 0 : std::size_t{2} << (flags & 7);
  };
  const PalettePlace shared{13, entries(10)};
  std::size_t at = shared.at + 3 * shared.entries;
  for (; palette_number(file, at) == kExtension; ++at) {
    if (palette_number(file, at + 1) == kGraphicControl && at + 3 < file.size())
      file[at + 3] = static_cast<char>(file[at + 3] & ~1);
    for (at += 2; palette_number(file, at) > 0;) at += 1 + palette_number(file, at);
  }
  const PalettePlace own{at + 10, entries(at + 9)};
  return own.entries > 0 ? own : shared;
}

}  // namespace

std::vector<MaskColour> swap_palette_for_indices(std::string& file) {
  const PalettePlace place = file.starts_with("BM") ? bmp_palette(file) : gif_palette(file);
  if (place.entries > 256 || place.at + place.entries * place.step > file.size()) return {};
  std::vector<MaskColour> colours;
  for (std::size_t i = 0; i < place.entries; ++i) {
    const std::size_t at = place.at + i * place.step;
    const std::size_t red = palette_number(file, at + (place.blue_first ? 2 : 0));
    const std::size_t blue = palette_number(file, at + (place.blue_first ? 0 : 2));
    colours.push_back(
        static_cast<MaskColour>(red << 16 | palette_number(file, at + 1) << 8 | blue));
    file.replace(at, 3, 3, static_cast<char>(i));
  }
  return colours;
}

}  // namespace frag
