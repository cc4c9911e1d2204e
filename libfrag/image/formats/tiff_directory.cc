// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_directory.h"

#include <algorithm>
#include <cstdlib>
#include <string>

#include "libfrag/base/error.h"

namespace frag {
namespace {

constexpr std::int64_t kMostTiffEdge = std::int64_t{1} << 30;
constexpr double kMostBlockBytes = 4.0 * (1 << 30);
constexpr int kMostSubDirectories = 64;

void read_blocks(const TiffHandle& handle, TiffDirectory& directory) {
  const auto number = [&handle](std::uint32_t tag, std::uint32_t otherwise) -> std::int64_t {
    return handle.field(tag, otherwise);
  };
  directory.width = number(TIFFTAG_IMAGEWIDTH, 0);
  directory.height = number(TIFFTAG_IMAGELENGTH, 0);
  directory.depth = number(TIFFTAG_IMAGEDEPTH, 1);
  directory.tiled = TIFFIsTiled(handle.get()) != 0;
  directory.block_width = directory.tiled ? number(TIFFTAG_TILEWIDTH, 0) : directory.width;
  directory.block_height = directory.tiled
                               ? number(TIFFTAG_TILELENGTH, 0)
                               : std::min(number(TIFFTAG_ROWSPERSTRIP, 0), directory.height);
  if (std::min({directory.width, directory.height, directory.block_width, directory.block_height}) <
      1)
    throw_damaged_tiff("an image or tile without pixels");
}

void read_samples(const TiffHandle& handle, TiffDirectory& directory) {
  const auto number = [&handle](std::uint32_t tag, std::uint16_t otherwise) -> int {
    return handle.field(tag, otherwise);
  };
  directory.samples = number(TIFFTAG_SAMPLESPERPIXEL, 1);
  directory.bits = number(TIFFTAG_BITSPERSAMPLE, 1);
  directory.format = number(TIFFTAG_SAMPLEFORMAT, SAMPLEFORMAT_UINT);
  if (directory.format == SAMPLEFORMAT_VOID) directory.format = SAMPLEFORMAT_UINT;
  directory.photometric = number(TIFFTAG_PHOTOMETRIC,
                                 directory.samples == 3 ? PHOTOMETRIC_RGB : PHOTOMETRIC_MINISBLACK);
  directory.compression = number(TIFFTAG_COMPRESSION, COMPRESSION_NONE);
  directory.orientation = number(TIFFTAG_ORIENTATION, ORIENTATION_TOPLEFT);
  directory.planes = directory.samples > 1 && directory.codec() != TiffCodec::libtiff_colours &&
                     number(TIFFTAG_PLANARCONFIG, PLANARCONFIG_CONTIG) == PLANARCONFIG_SEPARATE;
  std::uint16_t count = 0;
  const std::uint16_t* extras = nullptr;
  if (TIFFGetField(handle.get(), TIFFTAG_EXTRASAMPLES, &count, &extras) != 0 && count > 0)
    directory.first_extra = extras[0];
}

void read_palette(const TiffHandle& handle, TiffDirectory& directory) {
  const std::uint16_t *red = nullptr, *green = nullptr, *blue = nullptr;
  if (directory.photometric != PHOTOMETRIC_PALETTE || directory.bits > 8 ||
      TIFFGetField(handle.get(), TIFFTAG_COLORMAP, &red, &green, &blue) == 0) {
    return;
  }
  const int count = 1 << directory.bits;
  directory.palette = {{{red, red + count}, {green, green + count}, {blue, blue + count}}};
  // Some programs write 8-bit colours, although TIFF asks for 16.
  const bool narrow = std::all_of(directory.palette.begin(), directory.palette.end(), [](auto& c) {
    return *std::max_element(c.begin(), c.end()) < 256;
  });
  for (std::vector<std::uint16_t>& colour : directory.palette) {
    for (std::uint16_t& value : colour) value = narrow ? value : value >> 8;
  }
}

ScaleHints read_scale(const TiffHandle& handle) {
  const int unit = handle.field<std::uint16_t>(TIFFTAG_RESOLUTIONUNIT, RESUNIT_INCH);
  const double millimetres = unit == RESUNIT_INCH ? 25.4 : unit == RESUNIT_CENTIMETER ? 10 : 1;
  ScaleHints hints;
  hints.description = handle.text(TIFFTAG_IMAGEDESCRIPTION);
  hints.per_unit_x = handle.field(TIFFTAG_XRESOLUTION, 0.0F) / millimetres;
  hints.per_unit_y = handle.field(TIFFTAG_YRESOLUTION, 0.0F) / millimetres;
  hints.unit_named = unit == RESUNIT_INCH || unit == RESUNIT_CENTIMETER;
  return hints;
}

void read_writer(const TiffHandle& handle, TiffDirectory& directory) {
  const auto has = [&handle](std::uint32_t tag) {
    std::uint16_t value = 0;
    return TIFFGetField(handle.get(), tag, &value) != 0;
  };
  const std::string software = handle.text(TIFFTAG_SOFTWARE);
  directory.by_libvips =
      software.empty() && has(TIFFTAG_ORIENTATION) && has(TIFFTAG_RESOLUTIONUNIT);
  directory.by_bio_formats = software.contains("Bio-Formats");
}

std::string compression_name(int compression) {
  const std::string number = "compression " + std::to_string(compression);
  switch (compression) {
    case 22610:
    case 34934:
      return number + " (JPEG XR)";
    case 34933:
      return number + " (PNG)";
    case 50002:
    case 52546:
      return number + " (JPEG XL)";
    case 65000:
    case 65001:
    case 65002:
      return number + " (electron events)";
    default:
      return number;
  }
}

void require_known_colours(const TiffDirectory& directory) {
  switch (directory.photometric) {
    case PHOTOMETRIC_MINISWHITE:
    case PHOTOMETRIC_MINISBLACK:
    case PHOTOMETRIC_RGB:
    case PHOTOMETRIC_PALETTE:
    case PHOTOMETRIC_MASK:
    case PHOTOMETRIC_YCBCR:
      return;
    case PHOTOMETRIC_SEPARATED:
      throw Error(Errc::bad_input, "CMYK colours; convert it to RGB");
    case PHOTOMETRIC_CIELAB:
    case PHOTOMETRIC_ICCLAB:
    case PHOTOMETRIC_ITULAB:
      throw Error(Errc::bad_input, "Lab colours; convert it to RGB");
    default:
      throw Error(Errc::bad_input, "colours of the photometric interpretation " +
                                       std::to_string(directory.photometric) +
                                       "; convert it to RGB");
  }
}

void require_known_samples(const TiffDirectory& directory) {
  const int bits = directory.bits;
  if (directory.format > SAMPLEFORMAT_IEEEFP) throw_unread_tiff("samples of complex numbers");
  const bool whole_bytes = bits == 8 * directory.sample_bytes();
  const bool known = directory.format == SAMPLEFORMAT_UINT  ? whole_bytes || bits < 16
                     : directory.format == SAMPLEFORMAT_INT ? whole_bytes
                                                            : whole_bytes && bits >= 16;
  if (!known || bits < 1) throw_unread_tiff("samples of " + std::to_string(bits) + " bits");
  if (directory.codec() == TiffCodec::jpeg && bits != 8)
    throw_unread_tiff("JPEG compression of " + std::to_string(bits) + " bits");
  if (directory.codec() == TiffCodec::jpeg2000 && bits > 16)
    throw_unread_tiff("JPEG 2000 compression of " + std::to_string(bits) + " bits");
  if (directory.codec() == TiffCodec::libtiff_colours &&
      (bits != 8 || directory.unbounded() != nullptr || directory.samples > 3))
    throw_unread_tiff("YCbCr colours that are not three bytes");
}

}  // namespace

TiffCodec TiffDirectory::codec() const {
  switch (compression) {
    case COMPRESSION_JPEG:
    case 33007:
    case 34892:
      return TiffCodec::jpeg;
    case 33003:
    case 33004:
    case 33005:
    case COMPRESSION_JP2000:
      return TiffCodec::jpeg2000;
    default:
      return photometric == PHOTOMETRIC_YCBCR && samples >= 3 ? TiffCodec::libtiff_colours
                                                              : TiffCodec::libtiff;
  }
}

const char* TiffDirectory::unbounded() const {
  if (format == SAMPLEFORMAT_IEEEFP) return "floating-point numbers";
  if (format == SAMPLEFORMAT_INT) return "signed integers";
  return bits > 32 ? "64-bit integers" : bits > 16 ? "32-bit integers" : nullptr;
}

TiffDirectory describe_directory(const TiffHandle& handle) {
  TiffDirectory directory;
  directory.offset = handle.directory();
  read_blocks(handle, directory);
  read_samples(handle, directory);
  read_palette(handle, directory);
  read_writer(handle, directory);
  directory.scale = read_scale(handle);
  std::uint16_t count = 0;
  const std::uint64_t* offsets = nullptr;
  if (TIFFGetField(handle.get(), TIFFTAG_SUBIFD, &count, &offsets) != 0)
    directory.sub_directories.assign(offsets, offsets + std::min<int>(count, kMostSubDirectories));
  return directory;
}

void require_readable(const TiffDirectory& directory) {
  const TiffCodec codec = directory.codec();
  if (codec != TiffCodec::jpeg && codec != TiffCodec::jpeg2000 &&
      TIFFIsCODECConfigured(static_cast<std::uint16_t>(directory.compression)) == 0)
    throw_unread_tiff(compression_name(directory.compression));
  require_known_colours(directory);
  require_known_samples(directory);
  if (directory.depth > 1)
    throw_unread_tiff(std::to_string(directory.depth) + " slices in one page (ImageDepth)");
  const double block_bytes = static_cast<double>(directory.block_width) *
                             static_cast<double>(directory.block_height) *
                             directory.block_samples() * directory.sample_bytes();
  if (std::max(directory.width, directory.height) > kMostTiffEdge || block_bytes > kMostBlockBytes)
    throw Error(Errc::bad_input,
                "a TIFF file with an edge above 2^30 pixels, or a strip or tile "
                "above 4 GiB; save it with smaller tiles");
}

// A viewer's table is a gradient, perhaps with marks for the extremes. The colours of an indexed
// image jump from entry to entry.
bool has_display_colour(const TiffDirectory& directory, bool in_stack_format) {
  const auto& palette = directory.palette;
  if (palette[0].size() != 256 || directory.samples != 1) return false;
  int jumps = 0, steps = 0;
  for (std::size_t i = 1; i < 256; ++i) {
    int step = 0;
    for (const auto& colour : palette) step = std::max(step, std::abs(colour[i] - colour[i - 1]));
    jumps += step > 32 ? 1 : 0;
    steps += step > 0 ? 1 : 0;
  }
  if (jumps > 4 || steps < 128) return false;
  const bool from_black = std::all_of(palette.begin(), palette.end(), [](const auto& colour) {
    return colour.front() == 0 && std::is_sorted(colour.begin(), colour.end());
  });
  const bool grey = palette[0] == palette[1] && palette[1] == palette[2];
  return in_stack_format || (from_black && !grey);
}

}  // namespace frag
