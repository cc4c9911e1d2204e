// SPDX-License-Identifier: Apache-2.0
//
// Reads image files in any format of formats.h: their pages, and the pixels of a page or a region.
//
// Palettes and bilevel images are expanded, transparent pixels are blended with white, and
// orientation tags (EXIF, TIFF) are applied. ICC profiles are ignored, so that equal files give
// equal pixels on every machine. An invalid file is Errc::bad_input with the reason and a remedy; a
// disk error is Errc::io.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "libfrag/image/formats/formats.h"
#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"
#include "libfrag/image/level_block.h"
#include "libfrag/image/page.h"

namespace frag {

// Cheap to copy, and thread-safe: any number of threads may read from one ImageFile.
class ImageFile {
 public:
  // Opens a file in memory. `name` is needed only for CIFAR batches. Errc::bad_input for an
  // unsupported format, an invalid header, or a whole slide, which needs from_path().
  static ImageFile from_bytes(std::string bytes, std::string_view name = {},
                              Decoder decoder = kNewestDecoder);
  // Opens a file on disk. TIFF files and whole slides stay open and are read when needed; files in
  // other formats are loaded into memory (at most 4 GiB). Errors as from_bytes(); also
  // Errc::not_found and Errc::io.
  static ImageFile from_path(const std::filesystem::path& path, Decoder decoder = kNewestDecoder);
  // Opens `count` bytes from `offset` of a file that contains others, such as a tar archive. Errors
  // as from_path(). Cannot open whole slides, because OpenSlide reads only separate files.
  static ImageFile from_part(const std::filesystem::path& path, std::uint64_t offset,
                             std::uint64_t count, std::string_view name = {},
                             Decoder decoder = kNewestDecoder);

  ImageFormat format() const;
  Decoder decoder() const { return decoder_; }
  // Whether this decoder is known to give wrong pixels for one of the file's pages.
  bool is_misread(const PageInfo& page) const;
  // The number of images in a TIFF, frames in a GIF or WebP, or images in an IDX or CIFAR file;
  // else 1. A TIFF whose other pages are smaller copies of the first (an old form of pyramid) has
  // one page with levels.
  std::uint32_t pages() const;
  // Errc::bad_input if the file ends before a page that it announces. Whoever takes new files must
  // call it; opening cannot, because a stored dataset may hold the pages that are left.
  void require_all_pages() const;
  // The number of thumbnails, masks, labels and overviews in a TIFF, which are not pages.
  std::size_t companions() const;

  // Describes a page, counted from 0, as read() with `picked` returns it. Errc::usage if the page
  // does not exist; Errc::bad_input for a kind of samples that cannot be read, a
  // picked channel that does not exist, and if none is picked of channels that are neither grey nor
  // RGB.
  PageInfo info(std::uint32_t page, const PickedChannels& picked = {}) const;

  // Reads a level of a page. Errors as info(); also Errc::usage for invalid options, and
  // Errc::bad_input for a damaged file or more than kMaxPixels.
  Image read(std::uint32_t page, const ReadOptions& options = {}) const;
  // Reads a part of what read() returns. Errc::usage if `box` is empty or not within the level.
  Image read_region(std::uint32_t page, const ReadOptions& options, const Box& box) const;

  // All samples of a box of a TIFF file as ImageJ measures them: as stored, with its calibration.
  // Absent for other formats, and before decoder 3. The box lies within that level. Errors as
  // read(); also Errc::bad_input for a calibration that is no polynomial.
  std::optional<LevelBlock> read_stored(std::uint32_t page, int level, const Box& box) const;

  // "floating-point numbers", "signed integers", ... if the samples of a page have no fixed white,
  // so that read() maps their own range to 16 bits (sample_range.h); else null. Errors as info().
  const char* unbounded(std::uint32_t page) const;

  // True if a JPEG decoder found extra bytes after the pixels it read so far. They may be damaged.
  bool doubtful() const;

  // The class of a CIFAR image, in [0, 9] or [0, 99]; std::nullopt for other formats.
  std::optional<int> label(std::uint32_t page) const;
  // The superclass of a CIFAR-100 image, in [0, 19]; std::nullopt for other formats.
  std::optional<int> superclass(std::uint32_t page) const;

 private:
  friend Image decode_image(std::string_view file);
  friend struct ImageHeader read_header(std::string_view file);
  ImageFile(std::shared_ptr<const class PagedFile> file, Decoder decoder)
      : file_(std::move(file)), decoder_(decoder) {}
  static ImageFile from_view(std::string_view bytes);
  Image read_picked(std::uint32_t page, const ReadOptions& options, const Box& box) const;

  std::shared_ptr<const class PagedFile> file_;
  Decoder decoder_;
};

// False if this machine's libvips was built without what the format needs.
bool can_read(const Format& format);

// True if the file at `path`, which begins with `start`, has the name or the contents of a whole
// slide, so that it needs ImageFile::from_path() whatever its size.
bool is_whole_slide(const std::filesystem::path& path, std::string_view start,
                    Decoder decoder = kNewestDecoder);

// A whole slide in DICOM has a file for each level, its label and its overview, and OpenSlide reads
// all of them if it is given any. True if the file at `path`, which begins with `start`
// (kSniffedBytes), is one of them but not the full resolution.
bool is_rest_of_slide(const std::filesystem::path& path, std::string_view start);

struct ImageHeader {
  ImageFormat format;
  std::int64_t width = 0;
  std::int64_t height = 0;
  std::int64_t channels = 1;
};

// Reads the header of a file with one page. `file` is its whole contents. Errors as decode_image(),
// except those found while decoding pixels.
ImageHeader read_header(std::string_view file);

// Decodes a file with one page to 8 bits, without copying `file` (its whole contents).
// Errc::bad_input if it is invalid or has several pages.
Image decode_image(std::string_view file);

}  // namespace frag
