// SPDX-License-Identifier: Apache-2.0
//
// Opens one directory of a TIFF file with libtiff, and turns its messages into errors. Private to
// libfrag/image.
#pragma once

#include <tiffio.h>

#include <cstdint>
#include <exception>
#include <memory>
#include <string>
#include <string_view>

#include "libfrag/base/file.h"
#include "libfrag/image/formats/tiff_tags/tags.h"

namespace frag {

// A TIFF file in memory or, if `file` is set, in a part of one on disk. Thread-safe.
struct TiffBytes {
  std::string_view memory{};
  std::shared_ptr<const void> owner{};  // of `memory`
  std::shared_ptr<const FileReader> file{};
  std::uint64_t offset = 0;  // in `file`
  std::uint64_t size = 0;

  TiffTags tags() const { return file ? TiffTags(file, offset, size) : TiffTags(memory); }
  bool holds(std::uint64_t at, std::uint64_t count) const {
    return at <= size && count <= size - at;
  }
  // Copies `count` bytes from offset `at` to `out`. holds(at, count) must be true.
  void copy(std::uint64_t at, std::uint64_t count, char* out) const;
};

// Throws Errc::bad_input, which says that the TIFF file is truncated or damaged, and `why`.
[[noreturn]] void throw_damaged_tiff(const std::string& why);
// Throws Errc::bad_input for an unsupported file: "a TIFF file with WHAT, which frag cannot read".
[[noreturn]] void throw_unread_tiff(const std::string& what);

// A libtiff handle that is open at one directory. One thread at a time.
class TiffHandle {
 public:
  // `bytes` must outlive this object. `directory` is an offset in the file. Errors as require().
  TiffHandle(const TiffBytes& bytes, std::uint64_t directory);
  TiffHandle(const TiffHandle&) = delete;
  TiffHandle& operator=(const TiffHandle&) = delete;

  TIFF* get() const { return tiff_.get(); }
  const TiffBytes& bytes() const { return bytes_; }
  std::uint64_t directory() const { return directory_; }

  // The value of a tag, else its default, else `otherwise`. Value must be libtiff's type for it.
  template <class Value>
  Value field(std::uint32_t tag, Value otherwise) const {
    TIFFGetFieldDefaulted(get(), tag, &otherwise);
    return otherwise;
  }
  std::string text(std::uint32_t tag) const;

  // Checks a call of libtiff. Throws unless it `succeeded` and libtiff has reported no error:
  // Errc::io after a disk error, else Errc::bad_input.
  void require(bool succeeded) const;

 private:
  static tmsize_t on_read(thandle_t self, void* out, tmsize_t wanted);
  static toff_t on_seek(thandle_t self, toff_t to, int whence);
  static int on_error(TIFF*, void* self, const char*, const char* format, va_list values);

  const TiffBytes& bytes_;
  const std::uint64_t directory_;
  std::uint64_t at_ = 0;
  std::string complaint_;  // libtiff's first error message
  std::exception_ptr disk_error_;
  std::unique_ptr<TIFF, void (*)(TIFF*)> tiff_{nullptr, TIFFClose};
};

}  // namespace frag
