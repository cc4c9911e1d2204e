// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/encode_tiff.h"

#include <tiffio.h>

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <memory>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/image/channel_stack.h"
#include "libfrag/image/page.h"

namespace frag {
namespace {

// A file in memory, for libtiff.
struct TiffSink {
  std::string bytes;
  std::size_t at = 0;

  static tmsize_t read(thandle_t self, void* out, tmsize_t wanted) {
    auto& sink = *static_cast<TiffSink*>(self);
    if (sink.at >= sink.bytes.size()) return 0;
    const std::size_t count =
        sink.bytes.copy(static_cast<char*>(out), static_cast<std::size_t>(wanted), sink.at);
    sink.at += count;
    return static_cast<tmsize_t>(count);
  }
  static tmsize_t write(thandle_t self, void* in, tmsize_t count) {
    auto& sink = *static_cast<TiffSink*>(self);
    const auto size = static_cast<std::size_t>(count);
    sink.bytes.resize(std::max(sink.bytes.size(), sink.at));
    sink.bytes.replace(std::exchange(sink.at, sink.at + size), size, static_cast<char*>(in), size);
    return count;
  }
  static toff_t seek(thandle_t self, toff_t to, int whence) {
    auto& sink = *static_cast<TiffSink*>(self);
    return sink.at = to + (whence == SEEK_CUR ? sink.at : whence == SEEK_END ? size(self) : 0);
  }
  static toff_t size(thandle_t self) { return static_cast<TiffSink*>(self)->bytes.size(); }
  static int close(thandle_t /*self*/) { return 0; }
};

void require_shape(const Pixels& pixels) {
  const std::string shape = std::to_string(pixels.width) + "x" + std::to_string(pixels.height) +
                            " pixels with " + std::to_string(pixels.channels) + " channels of " +
                            std::to_string(pixels.bits) + " bits";
  if (pixels.width < 1 || pixels.height < 1 || pixels.width > kMaxPixels / pixels.height ||
      pixels.channels < 1 || pixels.channels > kMostChannels ||
      (pixels.bits != 8 && pixels.bits != 16)) {
    throw Error(Errc::bad_input, shape + "; an image in memory has 1 to " +
                                     format_count(kMaxPixels) +
                                     " pixels, and 1 to 16 channels of 8 or 16 bits");
  }
  const std::int64_t bytes = pixels.width * pixels.height * pixels.channels * pixels.bits / 8;
  if (std::ssize(pixels.bytes) == bytes) return;
  throw Error(Errc::bad_input, shape + " need " + std::to_string(bytes) + " bytes, not " +
                                   std::to_string(pixels.bytes.size()));
}

// Writes `samples` channels from `first` on as one page. False if libtiff fails.
bool write_page(TIFF* tiff, const Pixels& pixels, std::int64_t first, std::int64_t samples) {
  TIFFSetField(tiff, TIFFTAG_IMAGEWIDTH, static_cast<std::uint32_t>(pixels.width));
  TIFFSetField(tiff, TIFFTAG_IMAGELENGTH, static_cast<std::uint32_t>(pixels.height));
  TIFFSetField(tiff, TIFFTAG_BITSPERSAMPLE, pixels.bits);
  TIFFSetField(tiff, TIFFTAG_SAMPLESPERPIXEL, static_cast<int>(samples));
  TIFFSetField(tiff, TIFFTAG_PLANARCONFIG, PLANARCONFIG_CONTIG);
  TIFFSetField(tiff, TIFFTAG_PHOTOMETRIC, samples == 3 ? PHOTOMETRIC_RGB : PHOTOMETRIC_MINISBLACK);
  TIFFSetField(tiff, TIFFTAG_ROWSPERSTRIP, 64U);
  const auto sample = static_cast<std::size_t>(pixels.bits / 8);
  const auto width = static_cast<std::size_t>(pixels.width);
  const std::size_t from = sample * static_cast<std::size_t>(pixels.channels);
  const std::size_t to = sample * static_cast<std::size_t>(samples);
  std::vector<std::uint8_t> row(width * to);
  const std::uint8_t* in = pixels.bytes.data();
  for (std::uint32_t y = 0; y < pixels.height; ++y, in += width * from) {
    if (from == to) std::memcpy(row.data(), in, row.size());
    for (std::size_t x = 0; from != to && x < width; ++x)
      std::memcpy(&row[x * to], in + x * from + static_cast<std::size_t>(first) * sample, to);
    if (TIFFWriteScanline(tiff, row.data(), y) != 1) return false;
  }
  return TIFFWriteDirectory(tiff) == 1;
}

}  // namespace

std::string encode_tiff(const Pixels& pixels, double micrometres_per_pixel) {
  constexpr std::size_t kLargeFile = std::size_t{1} << 31, kRoomForTags = 1 << 16;
  require_shape(pixels);
  TiffSink sink;
  sink.bytes.reserve(pixels.bytes.size() + kRoomForTags);
  std::unique_ptr<TIFF, void (*)(TIFF*)> tiff(
      TIFFClientOpen("an array", pixels.bytes.size() < kLargeFile ? "wm" : "w8m", &sink,
                     TiffSink::read, TiffSink::write, TiffSink::seek, TiffSink::close,
                     TiffSink::size, nullptr, nullptr),
      TIFFClose);
  const std::int64_t samples = pixels.channels == 3 ? 3 : 1;
  bool is_written = tiff != nullptr;
  if (is_written && samples < pixels.channels) {
    const std::vector<std::string> unnamed(static_cast<std::size_t>(pixels.channels));
    const std::string ome =
        ome_of_stack({pixels.width, pixels.height, pixels.bits, 1, unnamed, micrometres_per_pixel});
    TIFFSetField(tiff.get(), TIFFTAG_IMAGEDESCRIPTION, ome.c_str());
  } else if (is_written && micrometres_per_pixel > 0) {
    // A plain resolution would be ignored above 10 micrometres.
    TIFFSetField(tiff.get(), TIFFTAG_IMAGEDESCRIPTION, "ImageJ=1.11a\nunit=micron\n");
    TIFFSetField(tiff.get(), TIFFTAG_RESOLUTIONUNIT, RESUNIT_NONE);
    for (const std::uint32_t tag : {TIFFTAG_XRESOLUTION, TIFFTAG_YRESOLUTION})
      TIFFSetField(tiff.get(), tag, 1 / micrometres_per_pixel);
  }
  for (std::int64_t first = 0; is_written && first < pixels.channels; first += samples)
    is_written = write_page(tiff.get(), pixels, first, samples);
  tiff.reset();
  if (!is_written) throw Error(Errc::internal, "libtiff cannot write an image in memory");
  return std::move(sink.bytes);
}

}  // namespace frag
