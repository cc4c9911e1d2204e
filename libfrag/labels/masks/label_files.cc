// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/label_files.h"

#include <png.h>
#include <tiffio.h>

#include <algorithm>
#include <array>
#include <memory>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/image/formats/tiff_tags/ome.h"

namespace frag {
namespace {

constexpr std::size_t kPaletteSize = 256;  // with fewer, writers pack several pixels into a byte

std::array<Colour, kPaletteSize> whole_palette(const std::vector<PaletteEntry>& classes) {
  std::array<Colour, kPaletteSize> palette{};
  for (const PaletteEntry& one : classes) palette[one.number] = one.colour;
  return palette;
}

// The numbers of `box`, in rows of `stride` bytes.
std::vector<std::uint8_t> written_numbers(const LabelImage& labels, const Box& box,
                                          std::int64_t stride,
                                          const std::vector<PaletteEntry>& classes) {
  const Image part = labels.part(box);
  std::vector<std::uint8_t> numbers(static_cast<std::size_t>(stride * box.height));
  for (std::int64_t y = 0; y < box.height; ++y) {
    std::transform(part.row(y), part.row(y) + box.width, numbers.begin() + y * stride,
                   [&](std::uint8_t one) { return classes[one].number; });
  }
  return numbers;
}

LabelImage halved_labels(const LabelImage& labels) {
  LabelImage half((labels.width() + 1) / 2, (labels.height() + 1) / 2);
  for (std::size_t tile = 0; tile < half.tiles(); ++tile) {
    const Box box = half.box_of(tile);
    const Box from{2 * box.x, 2 * box.y, std::min(2 * box.width, labels.width() - 2 * box.x),
                   std::min(2 * box.height, labels.height() - 2 * box.y)};
    half.set(tile, resize_labels(labels.part(from), box.width, box.height));
  }
  return half;
}

bool write_label_level(TIFF* tiff, const LabelImage& labels,
                       const std::vector<PaletteEntry>& classes) {
  constexpr std::int64_t kTile = LabelImage::kTile;
  constexpr int kToSixteenBits = 257;
  std::array<std::array<std::uint16_t, kPaletteSize>, 3> map{};
  for (const auto& [number, colour] : classes) {
    map[0][number] = static_cast<std::uint16_t>(colour.red * kToSixteenBits);
    map[1][number] = static_cast<std::uint16_t>(colour.green * kToSixteenBits);
    map[2][number] = static_cast<std::uint16_t>(colour.blue * kToSixteenBits);
  }
  for (const auto& [tag, value] : std::initializer_list<std::pair<std::uint32_t, std::int64_t>>{
           {TIFFTAG_IMAGEWIDTH, labels.width()},
           {TIFFTAG_IMAGELENGTH, labels.height()},
           {TIFFTAG_TILEWIDTH, kTile},
           {TIFFTAG_TILELENGTH, kTile},
           {TIFFTAG_BITSPERSAMPLE, 8},
           {TIFFTAG_SAMPLESPERPIXEL, 1},
           {TIFFTAG_PLANARCONFIG, PLANARCONFIG_CONTIG},
           {TIFFTAG_PHOTOMETRIC, PHOTOMETRIC_PALETTE},
           {TIFFTAG_COMPRESSION, COMPRESSION_ADOBE_DEFLATE}})
    TIFFSetField(tiff, tag, static_cast<int>(value));
  TIFFSetField(tiff, TIFFTAG_COLORMAP, map[0].data(), map[1].data(), map[2].data());
  for (std::uint32_t tile = 0; tile < labels.tiles(); ++tile) {
    throw_if_stopped();
    std::vector<std::uint8_t> numbers =
        written_numbers(labels, labels.box_of(tile), kTile, classes);
    numbers.resize(kTile * kTile);
    if (TIFFWriteEncodedTile(tiff, tile, numbers.data(), kTile * kTile) < 0) return false;
  }
  return TIFFWriteDirectory(tiff) == 1;
}

bool write_label_pyramid(const std::string& path, const LabelImage& labels,
                         const std::vector<PaletteEntry>& classes, const std::string& description) {
  const bool is_big = labels.width() * labels.height() > (std::int64_t{1} << 31);
  const std::unique_ptr<TIFF, void (*)(TIFF*)> tiff(TIFFOpen(path.c_str(), is_big ? "w8" : "w"),
                                                    TIFFClose);
  if (!tiff) return false;
  std::vector<LabelImage> smaller;
  for (const LabelImage* last = &labels; last->tiles() > 1; last = &smaller.back())
    smaller.push_back(halved_labels(*last));
  std::vector<std::uint64_t> places(smaller.size());
  if (!places.empty())
    TIFFSetField(tiff.get(), TIFFTAG_SUBIFD, static_cast<int>(places.size()), places.data());
  TIFFSetField(tiff.get(), TIFFTAG_IMAGEDESCRIPTION, description.c_str());
  return write_label_level(tiff.get(), labels, classes) &&
         std::ranges::all_of(smaller, [&](const LabelImage& level) {
           TIFFSetField(tiff.get(), TIFFTAG_SUBFILETYPE, FILETYPE_REDUCEDIMAGE);
           return write_label_level(tiff.get(), level, classes);
         });
}

// In strips, because ImageJ itself reads no tiles.
template <class Number>
bool write_numbers(const std::string& path, const ObjectMap& objects, double micrometres) {
  constexpr std::int64_t kRowsOfStrip = 16;
  const std::int64_t width = objects.width(), height = objects.height();
  const std::unique_ptr<TIFF, void (*)(TIFF*)> tiff(
      TIFFOpen(path.c_str(), width * height > (std::int64_t{1} << 31) ? "w8" : "w"), TIFFClose);
  if (!tiff) return false;
  for (const auto& [tag, value] : std::initializer_list<std::pair<std::uint32_t, std::int64_t>>{
           {TIFFTAG_IMAGEWIDTH, width},
           {TIFFTAG_IMAGELENGTH, height},
           {TIFFTAG_ROWSPERSTRIP, kRowsOfStrip},
           {TIFFTAG_BITSPERSAMPLE, 8 * sizeof(Number)},
           {TIFFTAG_SAMPLESPERPIXEL, 1},
           {TIFFTAG_PHOTOMETRIC, PHOTOMETRIC_MINISBLACK},
           {TIFFTAG_COMPRESSION, COMPRESSION_ADOBE_DEFLATE},
           {TIFFTAG_ZIPQUALITY, 1},
           {TIFFTAG_RESOLUTIONUNIT, RESUNIT_NONE}})
    TIFFSetField(tiff.get(), tag, static_cast<int>(value));
  if (micrometres > 0) {
    TIFFSetField(tiff.get(), TIFFTAG_IMAGEDESCRIPTION, "ImageJ=1.53\nunit=micron\n");
    for (const std::uint32_t tag : {TIFFTAG_XRESOLUTION, TIFFTAG_YRESOLUTION})
      TIFFSetField(tiff.get(), tag, 1 / micrometres);
  }
  for (std::uint32_t strip = 0; strip * kRowsOfStrip < height; ++strip) {
    throw_if_stopped();
    const std::int64_t top = strip * kRowsOfStrip;
    const std::vector<std::uint32_t> wide =
        objects.numbers_in({0, top, width, std::min(kRowsOfStrip, height - top)});
    std::vector<Number> numbers(wide.begin(), wide.end());
    if (TIFFWriteEncodedStrip(tiff.get(), strip, numbers.data(),
                              static_cast<tmsize_t>(numbers.size() * sizeof(Number))) < 0)
      return false;
  }
  return TIFFWriteDirectory(tiff.get()) == 1;
}

void write_tiff_atomic(const std::filesystem::path& path,
                       const std::function<bool(const std::string& unfinished)>& write) {
  const std::string unfinished = path.string() + kUnfinished;
  const FileWriter only_writer(unfinished);
  try {
    if (!write(unfinished))
      throw Error(Errc::io, "write " + path.string() + ": the disk may be full");
  } catch (const Error&) {
    std::filesystem::remove(unfinished);
    throw;
  }
  rename_durable(unfinished, path);
}

}  // namespace

void write_label_png(const std::filesystem::path& path, const LabelImage& labels,
                     const std::vector<PaletteEntry>& classes) {
  static_assert(sizeof(Colour) == 3);
  const std::vector<std::uint8_t> numbers =
      written_numbers(labels, {0, 0, labels.width(), labels.height()}, labels.width(), classes);
  png_image image{};
  image.version = PNG_IMAGE_VERSION;
  image.width = static_cast<png_uint_32>(labels.width());
  image.height = static_cast<png_uint_32>(labels.height());
  image.format = PNG_FORMAT_RGB_COLORMAP;
  image.colormap_entries = kPaletteSize;
  png_alloc_size_t size = PNG_IMAGE_PNG_SIZE_MAX(image);
  std::string file(size, 0);
  if (png_image_write_to_memory(&image, file.data(), &size, 0, numbers.data(), 0,
                                whole_palette(classes).data()) == 0)
    throw Error(Errc::io, "write " + path.string() + ": " + image.message);
  write_file_atomic(path, std::string_view(file).substr(0, size));
}

void write_label_tiff(const std::filesystem::path& path, const LabelImage& labels,
                      const std::vector<PaletteEntry>& classes, const std::string& name,
                      double micrometres_per_pixel) {
  write_tiff_atomic(path, [&](const std::string& unfinished) {
    return write_label_pyramid(
        unfinished, labels, classes,
        write_ome(name, labels.width(), labels.height(), micrometres_per_pixel, 1));
  });
}

void write_numbered_tiff(const std::filesystem::path& path, const ObjectMap& objects,
                         double micrometres_per_pixel) {
  const bool is_wide = !objects.objects().empty() && objects.objects().back().number > UINT16_MAX;
  write_tiff_atomic(path, [&](const std::string& unfinished) {
    return (is_wide ? write_numbers<std::uint32_t>
                    : write_numbers<std::uint16_t>)(unfinished, objects, micrometres_per_pixel);
  });
}

}  // namespace frag
