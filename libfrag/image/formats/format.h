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

// An encoded file in bytes [offset, offset + count) of one on disk.
struct FilePart {
  std::shared_ptr<const FileReader> file;
  std::uint64_t offset = 0;
  std::uint64_t count = 0;
  Decoder decoder = kNewestDecoder;
};

// How libvips reads a format. The options are those of its loader; null if it has none.
struct VipsLoader {
  const char* operation = nullptr;
  const char* page_option = nullptr;
  const char* level_option = nullptr;  // a file with this option has one page
  const char* subifd_option = nullptr;
  bool by_region = false;  // other loaders also give regions, but decode the whole image for each
};

struct Format {
  using Opened = std::shared_ptr<const PagedFile>;

  ImageFormat id{};
  const char* name = nullptr;       // "JPEG"
  const char* extension = nullptr;  // of a stored copy
  // Other endings of names that make a user expect an image, separated by blanks.
  const char* also_named = "";
  // Whether a file with these first bytes and this name has the format; null if no test tells.
  bool (*recognises)(std::string_view start, std::string_view name) = nullptr;
  // Both throw Errc::bad_input if the header cannot be read. Without `open_part`, a file is loaded
  // into memory.
  Opened (*open)(const Format& format, HeldFile file) = nullptr;
  Opened (*open_part)(const Format& format, const FilePart& part) = nullptr;
  VipsLoader vips = {};
  bool is_set = false;  // many small images with their labels
  // What to do if this machine cannot read the format.
  const char* way_out = "use Debian's package libvips42";
};

}  // namespace frag
