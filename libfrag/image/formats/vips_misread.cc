// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/vips_misread.h"

#include <algorithm>
#include <cstdint>

#include "libfrag/base/error.h"

namespace frag {
namespace {

using std::string_view_literals::operator""sv;

constexpr std::string_view kBlanks = " \t\n\v\f\r";

// The rest of `text` after its first word. Comments go from '#' to the end of the line.
std::string_view after_word(std::string_view text) {
  for (;;) {
    text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
    if (!text.starts_with('#')) break;
    text.remove_prefix(std::min(text.find('\n'), text.size()));
  }
  text.remove_prefix(std::min(text.find_first_of(kBlanks), text.size()));
  return text;
}

bool are_pixels(char left, char right) {
  return (left == '0' || left == '1') && (right == '0' || right == '1');
}

// The big-endian number in `count` bytes from `at`; bytes beyond the end are 0.
std::uint64_t big_endian(std::string_view bytes, std::size_t at, std::size_t count) {
  std::uint64_t value = 0;
  for (std::size_t i = at; i < at + count; ++i)
    value = value << 8 | (i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0);
  return value;
}

// The codestream in a JP2 file, which is a row of boxes: length, type, contents. A length of 1 is
// followed by the real one, in 8 bytes, after the type. Empty if there is none.
std::string_view codestream_of(std::string_view file) {
  while (file.size() >= 8) {
    const bool is_long = big_endian(file, 0, 4) == 1;
    const std::size_t header = is_long ? 16 : 8;
    const std::uint64_t length = is_long ? big_endian(file, 8, 8) : big_endian(file, 0, 4);
    if (file.substr(4, 4) == "jp2c") return file.substr(std::min(header, file.size()));
    if (length < header || length > file.size()) break;
    file.remove_prefix(static_cast<std::size_t>(length));
  }
  return {};
}

[[noreturn]] void refuse(const std::string& what) {
  throw Error(Errc::bad_input,
              "a JPEG 2000 file " + what + ", which frag cannot read; save it as TIFF or PNG");
}

}  // namespace

std::optional<std::string> separate_pbm_digits(std::string_view file) {
  if (!file.starts_with("P1")) return std::nullopt;
  const std::string_view pixels = after_word(after_word(file.substr(2)));  // width, then height
  if (std::adjacent_find(pixels.begin(), pixels.end(), are_pixels) == pixels.end())
    return std::nullopt;
  std::string separated(file.substr(0, file.size() - pixels.size()));
  separated.reserve(separated.size() + 2 * pixels.size());
  for (std::size_t i = 0; i < pixels.size(); ++i) {
    separated += pixels[i];
    if (i + 1 < pixels.size() && are_pixels(pixels[i], pixels[i + 1])) separated += ' ';
  }
  return separated;
}

std::optional<std::string> end_pnm_header_line(std::string_view file) {
  std::string_view rest = after_word(after_word(after_word(file)));  // kind, width and height
  if (!file.starts_with("P1") && !file.starts_with("P4")) rest = after_word(rest);  // white
  if (rest.empty()) return std::nullopt;
  const std::size_t next = rest.find_first_not_of(" \t\r");
  if (next != std::string_view::npos && rest[next] == '\n') return std::nullopt;
  std::string ended(file);
  ended[file.size() - rest.size()] = '\n';
  return ended;
}

void require_plain_grid(std::string_view file) {
  // A codestream begins with the markers SOC and SIZ.
  constexpr std::string_view kStart = "\xff\x4f\xff\x51"sv;
  constexpr std::size_t kOffset = 16, kFirstSteps = 43;
  const std::string_view stream = file.starts_with(kStart) ? file : codestream_of(file);
  if (!stream.starts_with(kStart) || stream.size() < kFirstSteps + 2) return;
  const std::uint64_t x = big_endian(stream, kOffset, 4), y = big_endian(stream, kOffset + 4, 4);
  if (x != 0 || y != 0)
    refuse("whose image area begins at (" + std::to_string(x) + ", " + std::to_string(y) + ")");
  // The steps of the first component in x and y.
  if (big_endian(stream, kFirstSteps, 2) != 0x0101) refuse("whose first component is subsampled");
}

void require_readable_planes(TiffTags tags) {
  for (auto listed = tags.next(); !listed.empty(); listed = tags.next()) {
    std::uint64_t photometric = 0, samples = 1, planar = 1;
    for (const TiffTag& tag : listed) {
      if (tag.number == 262) photometric = tags.integer(tag);
      if (tag.number == 277) samples = tags.integer(tag);
      if (tag.number == 284) planar = tags.integer(tag);
    }
    if (photometric > 1 || samples < 2 || planar != 2) continue;
    throw Error(Errc::bad_input, "a TIFF file whose " + std::to_string(samples) +
                                     " channels are separate planes of one page, which frag cannot "
                                     "read; save it as OME-TIFF");
  }
}

}  // namespace frag
