// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/bmp.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/image/formats/paged_file.h"
#include "libfrag/image/formats/samples.h"

namespace frag {
namespace {

constexpr std::int64_t kMostBmpEdge = 1 << 20, kMostPixelsPerByte = 1 << 16;
// Values of the header's field for compression.
constexpr std::uint32_t kBmpPlain = 0, kBmpRuns8 = 1, kBmpRuns4 = 2, kBmpMasks = 3,
                        kBmpAlphaMasks = 6;

[[noreturn]] void throw_damaged_bmp(const std::string& why) {
  throw Error(Errc::bad_input, "a BMP file that cannot be read (" + why +
                                   "); it is truncated or damaged, so copy it again");
}

[[noreturn]] void throw_unread_bmp(const std::string& what) {
  throw Error(Errc::bad_input,
              "a BMP file with " + what + ", which frag cannot read; save it as PNG or TIFF");
}

// The little-endian number in `count` bytes from `at`.
std::uint32_t bmp_number(std::string_view file, std::size_t at, std::size_t count) {
  if (at + count > file.size()) throw_damaged_bmp("it ends too early");
  std::uint32_t value = 0;
  while (count-- > 0) value = value << 8 | static_cast<unsigned char>(file[at + count]);
  return value;
}

using Rgba = std::array<std::uint8_t, 4>;

struct BmpHeader {
  std::size_t pixels_at = 0, size = 0;
  std::int64_t width = 0, height = 0;
  bool from_top = false;
  std::uint32_t bits = 0, compression = kBmpPlain;
  std::array<std::uint32_t, 4> masks{};  // of red, green, blue and alpha
  std::vector<Rgba> palette;

  bool has_runs() const { return compression == kBmpRuns8 || compression == kBmpRuns4; }
  std::int64_t row_bytes() const { return (width * bits + 31) / 32 * 4; }
};

void read_bmp_masks(std::string_view file, BmpHeader& header) {
  header.masks = {0xff0000, 0xff00, 0xff, 0};
  if (header.bits == 16) header.masks = {0x7c00, 0x3e0, 0x1f, 0};
  if (header.compression == kBmpPlain) return;
  const std::size_t count = header.size >= 56 || header.compression == kBmpAlphaMasks ? 4 : 3;
  for (std::size_t i = 0; i < count; ++i) header.masks[i] = bmp_number(file, 54 + 4 * i, 4);
}

void read_bmp_palette(std::string_view file, BmpHeader& header) {
  const std::size_t first = 14 + header.size, each = header.size == 12 ? 3 : 4;
  const std::size_t count =
      std::min(std::size_t{1} << header.bits, (header.pixels_at - first) / each);
  if (count == 0) throw_damaged_bmp("it has no palette");
  const std::size_t used = header.size >= 40 ? bmp_number(file, 46, 4) : 0;
  header.palette.assign(256, {0, 0, 0, 255});
  for (std::size_t i = 0; i < count && (used == 0 || i < used); ++i) {
    for (std::size_t colour = 0; colour < 3; ++colour) {
      header.palette[i][colour] =
          static_cast<std::uint8_t>(bmp_number(file, first + i * each + 2 - colour, 1));
    }
  }
}

void require_known_bmp(const BmpHeader& header) {
  const std::uint32_t bits = header.bits, compression = header.compression;
  const bool masked = compression == kBmpMasks || compression == kBmpAlphaMasks;
  const bool known =
      (compression == kBmpPlain && bits <= 32 && (std::has_single_bit(bits) || bits == 24)) ||
      (compression == kBmpRuns8 && bits == 8) || (compression == kBmpRuns4 && bits == 4) ||
      (masked && (bits == 16 || bits == 32));
  if (!known) {
    throw_unread_bmp("compression " + std::to_string(compression) + " at " + std::to_string(bits) +
                     " bits");
  }
  if (header.width < 1 || header.height < 1) throw_damaged_bmp("it has no pixels");
  if (std::max(header.width, header.height) > kMostBmpEdge)
    throw_unread_bmp("an edge above 2^20 pixels");
}

BmpHeader read_bmp_header(std::string_view file) {
  BmpHeader header;
  header.pixels_at = bmp_number(file, 10, 4);
  header.size = bmp_number(file, 14, 4);
  const std::size_t edge = header.size == 12 ? 2 : 4;
  header.width = static_cast<std::int32_t>(bmp_number(file, 18, edge));
  const std::int64_t height = static_cast<std::int32_t>(bmp_number(file, 18 + edge, edge));
  header.height = std::abs(height);
  header.from_top = height < 0;
  header.bits = bmp_number(file, 20 + 2 * edge, 2);
  if (header.size >= 40) header.compression = bmp_number(file, 30, 4);
  require_known_bmp(header);
  const auto left = std::ssize(file) - static_cast<std::int64_t>(header.pixels_at);
  const std::int64_t needed = header.has_runs() ? header.width * header.height / kMostPixelsPerByte
                                                : header.row_bytes() * (header.height - 1) +
                                                      (header.width * header.bits + 7) / 8;
  if (header.pixels_at < 14 + header.size || left < needed) throw_damaged_bmp("it ends too early");
  if (header.bits <= 8) {
    read_bmp_palette(file, header);
  } else {
    read_bmp_masks(file, header);
  }
  return header;
}

// Value `number` of `bits` bits (at most 8) in a row that begins at `at`.
std::uint8_t packed_index(std::string_view file, std::size_t at, std::size_t number,
                          std::uint32_t bits) {
  const std::uint32_t byte = bmp_number(file, at + number * bits / 8, 1);
  return static_cast<std::uint8_t>(byte >> (8 - bits - number * bits % 8) & ((1U << bits) - 1));
}

// The palette indices of all rows, in the file's order. A pair of bytes is a count and a value, or
// 0 and then 0 (next row), 1 (end), 2 (move) or a count of plain values.
std::vector<std::uint8_t> expand_runs(std::string_view file, const BmpHeader& header) {
  std::vector<std::uint8_t> indices(static_cast<std::size_t>(header.width * header.height));
  std::int64_t x = 0, y = 0;
  const auto put = [&](std::uint8_t index) {
    if (x < header.width) indices[static_cast<std::size_t>(y * header.width + x)] = index;
    ++x;
  };
  for (std::size_t at = header.pixels_at; y < header.height;) {
    const std::uint32_t count = bmp_number(file, at, 1), code = bmp_number(file, at + 1, 1);
    at += 2;
    if (count > 0) {
      for (std::size_t i = 0; i < count; ++i)
        put(packed_index(file, at - 1, i % (8 / header.bits), header.bits));
    } else if (code == 0) {
      x = 0;
      ++y;
    } else if (code == 1) {
      break;
    } else if (code == 2) {
      x += bmp_number(file, at++, 1);
      y += bmp_number(file, at++, 1);
    } else {
      for (std::size_t i = 0; i < code; ++i) put(packed_index(file, at, i, header.bits));
      at += (code * header.bits + 15) / 16 * 2;
    }
  }
  return indices;
}

Rgba masked_colour(std::uint32_t pixel, const BmpHeader& header) {
  Rgba colour = {0, 0, 0, 255};
  for (std::size_t i = 0; i < 4; ++i) {
    const std::uint64_t mask = header.masks[i];
    if (mask != 0) colour[i] = static_cast<std::uint8_t>(((pixel & mask) * 255 + mask / 2) / mask);
  }
  return colour;
}

class BmpFile final : public PagedFile {
 public:
  explicit BmpFile(HeldFile file)
      : PagedFile(ImageFormat::bmp), file_(std::move(file)), header_(read_bmp_header(file_.bytes)) {
    const auto is_grey = [](const Rgba& c) { return c[0] == c[1] && c[1] == c[2]; };
    grey_ =
        header_.bits <= 8 && std::all_of(header_.palette.begin(), header_.palette.end(), is_grey);
    // Many programs declare alpha and leave it 0.
    if (header_.masks[3] != 0 && !shows_something()) header_.masks[3] = 0;
  }

  std::uint32_t pages() const override { return 1; }

  PageInfo info(std::uint32_t) const override {
    PageInfo info;
    info.width = header_.width;
    info.height = header_.height;
    info.channels = grey_ ? 1 : 3;
    info.has_opacity = header_.masks[3] != 0;
    info.levels = {{info.width, info.height, 1}};
    return info;
  }

  Image read(std::uint32_t, const ReadOptions& options, const Box& box) const override {
    const SampleKind kind{.colours = grey_ ? 1 : 3, .samples = 4, .alpha = header_.masks[3] != 0};
    const std::vector<std::uint8_t> runs =
        header_.has_runs() ? expand_runs(file_.bytes, header_) : std::vector<std::uint8_t>();
    Image pixels(box.width, box.height, channels_out(kind, options));
    std::vector<Rgba> row(static_cast<std::size_t>(box.width));
    for (std::int64_t y = box.y; y < box.y + box.height; ++y) {
      const std::int64_t stored = header_.from_top ? y : header_.height - 1 - y;
      for (std::int64_t x = box.x; x < box.x + box.width; ++x) {
        row[static_cast<std::size_t>(x - box.x)] =
            runs.empty()
                ? colour_at(x, stored)
                : header_.palette[runs[static_cast<std::size_t>(stored * header_.width + x)]];
      }
      convert_row(kind, options, row.data(), box.width, pixels.row(y - box.y));
    }
    return pixels;
  }

 private:
  Rgba colour_at(std::int64_t x, std::int64_t stored_row) const {
    const std::size_t at =
        header_.pixels_at + static_cast<std::size_t>(stored_row * header_.row_bytes());
    const auto column = static_cast<std::size_t>(x);
    if (header_.bits <= 8)
      return header_.palette[packed_index(file_.bytes, at, column, header_.bits)];
    const std::size_t bytes = header_.bits / 8;
    const std::uint32_t pixel = bmp_number(file_.bytes, at + column * bytes, bytes);
    if (bytes != 3) return masked_colour(pixel, header_);
    return {static_cast<std::uint8_t>(pixel >> 16), static_cast<std::uint8_t>(pixel >> 8),
            static_cast<std::uint8_t>(pixel), 255};
  }

  bool shows_something() const {
    for (std::int64_t i = 0; i < header_.width * header_.height; ++i) {
      if (colour_at(i % header_.width, i / header_.width)[3] != 0) return true;
    }
    return false;
  }

  const HeldFile file_;
  BmpHeader header_;
  bool grey_ = false;
};

}  // namespace

// Texts may begin with "BM" too, so the size of the header must be a known one.
bool is_bmp(std::string_view start, std::string_view) {
  constexpr std::array<std::uint32_t, 8> kSizes = {12, 16, 40, 52, 56, 64, 108, 124};
  return start.starts_with("BM") && start.size() >= 18 &&
         std::ranges::contains(kSizes, bmp_number(start, 14, 4));
}

Format::Opened open_bmp(const Format&, HeldFile file) {
  if (file.decoder < Decoder::v3) {
    throw Error(Errc::bad_input,
                "a BMP file, which datasets and networks of earlier versions do not take; save it "
                "as PNG or TIFF");
  }
  return std::make_shared<BmpFile>(std::move(file));
}

}  // namespace frag
