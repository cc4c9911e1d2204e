// SPDX-License-Identifier: Apache-2.0
//
// The tags of a TIFF or BigTIFF file, of which libvips reports only some.
//
// Checks every offset, because files are untrusted. An object belongs to one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/file.h"

namespace frag {

struct TiffTag {
  std::uint64_t number = 0;
  std::uint64_t at = 0;           // offset of the value in the file
  std::uint64_t bytes = 0;        // of all its values
  std::uint64_t value_bytes = 1;  // of one value
};

class TiffTags {
 public:
  // A file in memory, which must outlive this object.
  explicit TiffTags(std::string_view file);
  // The file in bytes [offset, offset + count) of `file`.
  TiffTags(std::shared_ptr<const FileReader> file, std::uint64_t offset, std::uint64_t count);

  // The tags of the next directory, that is, of the next page. Empty after the last one and if the
  // file is damaged or not a TIFF; never ends if the directories form a circle.
  std::vector<TiffTag> next();
  // True if the file has ended before or within a directory that next() was to read.
  bool is_truncated() const { return is_truncated_; }
  // The offset of the directory that next() reads.
  std::uint64_t place() const { return next_; }
  void go_to(std::uint64_t place) { next_ = place; }
  // The value of a tag, in the file's byte order. Shorter if the file ends earlier.
  std::string value(const TiffTag& tag) const { return read_(tag.at, tag.bytes); }
  // The first value of a tag with whole numbers.
  std::uint64_t integer(const TiffTag& tag) const;
  // True if the file has at least `count` bytes.
  bool reaches(std::uint64_t count) const { return count == 0 || !read_(count - 1, 1).empty(); }

 private:
  void start();
  std::uint64_t number(std::string_view bytes, std::size_t at, std::size_t count) const;

  // Returns `count` bytes from `at`, or fewer at the end of the file.
  std::function<std::string(std::uint64_t at, std::uint64_t count)> read_;
  bool little_endian_ = true, is_truncated_ = false;
  std::size_t offset_bytes_ = 4;  // 8 in a BigTIFF
  std::uint64_t next_ = 0;        // offset of the next directory; 0 for none
};

}  // namespace frag
