// SPDX-License-Identifier: Apache-2.0
//
// The interface between ImageFile (read.h) and the decoders: libvips (vips_file.h), libtiff
// (tiff_file.h) and our own (raw_sets.h, bmp.h). Private to libfrag/image. Thread-safe.
#pragma once

#include <cstdint>
#include <optional>

#include "libfrag/image/formats/format.h"
#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"
#include "libfrag/image/level_block.h"
#include "libfrag/image/page.h"

namespace frag {

class PagedFile {
 public:
  explicit PagedFile(ImageFormat format) : format_(format) {}
  virtual ~PagedFile() = default;
  PagedFile(const PagedFile&) = delete;
  PagedFile& operator=(const PagedFile&) = delete;

  ImageFormat format() const { return format_; }
  virtual std::uint32_t pages() const = 0;
  // Everywhere, `page` is below pages().
  // A grey or RGB page with one more sample has `names` for all; read() then gets the picked one.
  virtual PageInfo info(std::uint32_t page) const = 0;
  // `options.level` exists and contains `box`. The box has at most kMaxPixels; so does the level,
  // unless the page is read by region.
  virtual Image read(std::uint32_t page, const ReadOptions& options, const Box& box) const = 0;
  // Reads a page that is one channel of an image, as grey.
  virtual Image read_as_channel(std::uint32_t page, ReadOptions options, const Box& box) const {
    options.picked.clear();
    options.gray = true;
    return read(page, options, box);
  }
  // The number of thumbnails, masks, labels and overviews, which are not pages.
  virtual std::size_t companions() const { return 0; }
  // See ImageFile.
  virtual std::optional<LevelBlock> read_stored(std::uint32_t, int, const Box&) const {
    return std::nullopt;
  }
  virtual bool doubtful() const { return false; }
  // The file ends before a further page that it announces.
  virtual bool is_truncated() const { return false; }
  virtual const char* unbounded(std::uint32_t) const { return nullptr; }
  virtual std::optional<int> label(std::uint32_t) const { return std::nullopt; }
  virtual std::optional<int> superclass(std::uint32_t) const { return std::nullopt; }

 private:
  ImageFormat format_;
};

}  // namespace frag
