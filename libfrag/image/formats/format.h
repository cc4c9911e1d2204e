// SPDX-License-Identifier: Apache-2.0
//
// All that is known about one image format. formats.cc has the table of them.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "libfrag/base/file.h"
#include "libfrag/image/page.h"

namespace frag {

class PagedFile;

enum class ImageFormat {
  jpeg,
  png,
  tiff,  // and BigTIFF
  webp,
  gif,
  pnm,       // PBM, PGM and PPM, as text or binary
  jpeg2000,  // JP2 files and bare codestreams
  slide,     // whole slides that OpenSlide reads: SVS, NDPI, MRXS, SCN, ...
  idx,       // idx3-ubyte and idx4-ubyte, plain or gzip
  cifar,     // the binary batches of CIFAR-10 and CIFAR-100
  bmp,
};

// An encoded file in memory.
struct HeldFile {
  std::string_view bytes;
  std::shared_ptr<const void> owner;  // of `bytes`; may be null if they outlive the opened file
  std::string_view name;
  Decoder decoder = kNewestDecoder;
};

// An image file that occupies the bytes [offset, offset + count) of a file on disk.
struct FilePart {
  std::shared_ptr<const FileReader> file;
  std::uint64_t offset = 0;
  std::uint64_t count = 0;
  Decoder decoder = kNewestDecoder;
};

// The libvips loader of a format, and the names of its options; null for an option that it lacks.
struct VipsLoader {
  const char* operation = nullptr;
  const char* page_option = nullptr;
  const char* level_option = nullptr;  // a file with this option has one page
  const char* subifd_option = nullptr;
  bool by_region = false;  // decodes only a requested region; other loaders decode the whole image
};

struct Format {
  using Opened = std::shared_ptr<const PagedFile>;

  ImageFormat id{};
  const char* name = nullptr;       // "JPEG"
  const char* extension = nullptr;  // of a dataset's stored copy of such a file
  // Other extensions of such files, separated by spaces.
  const char* also_named = "";
  // Whether a file with these first bytes and this name has the format; null if no test tells.
  bool (*recognises)(std::string_view start, std::string_view name) = nullptr;
  // Open a file in memory, or one on disk. Both throw Errc::bad_input if the header cannot be read.
  // If `open_part` is null, a file on disk is loaded into memory for `open`.
  Opened (*open)(const Format& format, HeldFile file) = nullptr;
  Opened (*open_part)(const Format& format, const FilePart& part) = nullptr;
  VipsLoader vips = {};
  bool is_set = false;  // one file holds many small images with their labels, as CIFAR does
  // The advice in the error message if this installation cannot read the format.
  const char* way_out = "use Debian's package libvips42";
};

}  // namespace frag
