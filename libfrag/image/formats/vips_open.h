// SPDX-License-Identifier: Apache-2.0
//
// Opens one image of a file with the libvips loader for its format. Private to libfrag/image.
#pragma once

#include <cstdint>
#include <exception>
#include <filesystem>
#include <memory>
#include <string_view>
#include <vips/vips8>

#include "libfrag/base/file.h"
#include "libfrag/image/formats/format.h"
#include "libfrag/image/page.h"

namespace frag {

// The location of a file: in memory, within another file or, for OpenSlide, at a path.
struct VipsInput {
  const Format* format = nullptr;
  std::string_view bytes;
  std::shared_ptr<const void> owner;  // of `bytes`
  std::shared_ptr<const FileReader> file;
  std::uint64_t offset = 0;  // in `file`, in bytes
  std::uint64_t count = 0;   // bytes
  std::filesystem::path slide;
  Decoder decoder = kNewestDecoder;
};

// Selects one image of a file.
struct VipsPart {
  int page = 0;
  int subifd = -1;  // TIFF: sub-directory of the page, or -1 for the page itself
  int level = 0;    // whole slides and JPEG 2000: resolution, 0 for the largest

  bool operator==(const VipsPart&) const = default;
};

// Keeps the exception of a disk error, which libvips reports only as a failed read.
struct DiskTrouble {
  std::exception_ptr failure;
};

// An opened image. Not thread-safe.
struct VipsPicture {
  vips::VImage image;
  // True if regions can be read in any order, false if rows must be read from the top.
  bool by_region = false;
  std::shared_ptr<DiskTrouble> trouble;

  // Call after a VError: throws the disk error that caused it, if any.
  void rethrow_trouble() const;
};

bool has_loader(const VipsLoader& loader);

// Opens an image. Use VIPS_ACCESS_RANDOM to read only the header, or to read by region, and
// VIPS_ACCESS_SEQUENTIAL to read rows from the top. Throws VError, or Errc::io after a disk error.
VipsPicture open_picture(const VipsInput& input, const VipsPart& part, VipsAccess access);

}  // namespace frag
