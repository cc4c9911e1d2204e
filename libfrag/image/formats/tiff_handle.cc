// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_handle.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstring>
#include <new>

#include "libfrag/base/error.h"

namespace frag {

void TiffBytes::copy(std::uint64_t at, std::uint64_t count, char* out) const {
  if (count == 0) return;
  if (file) return file->read_into(offset + at, out, count);
  std::memcpy(out, memory.data() + at, count);
}

void throw_damaged_tiff(const std::string& why) {
  throw Error(Errc::bad_input, "a TIFF file that cannot be read (" + why +
                                   "); it is truncated or damaged, so copy it again");
}

void throw_unread_tiff(const std::string& what) {
  throw Error(Errc::bad_input, "a TIFF file with " + what +
                                   ", which frag cannot read; save it as an 8- or 16-bit TIFF with "
                                   "LZW or Deflate compression");
}

TiffHandle::TiffHandle(const TiffBytes& bytes, std::uint64_t directory)
    : bytes_(bytes), directory_(directory) {
  const std::unique_ptr<TIFFOpenOptions, void (*)(TIFFOpenOptions*)> options(TIFFOpenOptionsAlloc(),
                                                                             TIFFOpenOptionsFree);
  if (!options) throw std::bad_alloc();
  TIFFOpenOptionsSetErrorHandlerExtR(options.get(), on_error, this);
  TIFFOpenOptionsSetWarningHandlerExtR(
      options.get(), [](TIFF*, void*, const char*, const char*, va_list) { return 1; }, nullptr);
  // "h" skips the first directory, whose description may have megabytes; "m" maps no memory.
  tiff_.reset(TIFFClientOpenExt(
      "TIFF", "rhm", this, on_read, [](thandle_t, void*, tmsize_t) -> tmsize_t { return -1; },
      on_seek, [](thandle_t) { return 0; },
      [](thandle_t self) -> toff_t { return static_cast<TiffHandle*>(self)->bytes_.size; }, nullptr,
      nullptr, options.get()));
  if (!tiff_ || TIFFSetSubDirectory(get(), directory) == 0) require(false);
  complaint_.clear();  // about tags that libtiff does without
}

std::string TiffHandle::text(std::uint32_t tag) const {
  const char* value = nullptr;
  return TIFFGetField(get(), tag, &value) != 0 && value != nullptr ? value : "";
}

void TiffHandle::require(bool succeeded) const {
  if (disk_error_) std::rethrow_exception(disk_error_);
  if (succeeded && complaint_.empty()) return;
  for (const char* sign : {"support", "not implemented", "not configured", "an not handle"}) {
    if (complaint_.contains(sign)) throw_unread_tiff("a rare encoding (" + complaint_ + ")");
  }
  throw_damaged_tiff(complaint_.empty() ? "libtiff gives no reason" : complaint_);
}

// Exceptions must not pass through C code.
tmsize_t TiffHandle::on_read(thandle_t self, void* out, tmsize_t wanted) {
  TiffHandle& handle = *static_cast<TiffHandle*>(self);
  const std::uint64_t left = handle.bytes_.size - std::min(handle.at_, handle.bytes_.size);
  const std::uint64_t count = std::min(left, static_cast<std::uint64_t>(wanted));
  try {
    handle.bytes_.copy(handle.at_, count, static_cast<char*>(out));
  } catch (...) {
    handle.disk_error_ = std::current_exception();
    return 0;
  }
  handle.at_ += count;
  return static_cast<tmsize_t>(count);
}

toff_t TiffHandle::on_seek(thandle_t self, toff_t to, int whence) {
  TiffHandle& handle = *static_cast<TiffHandle*>(self);
  handle.at_ = to + (whence == SEEK_SET ? 0 : whence == SEEK_CUR ? handle.at_ : handle.bytes_.size);
  return handle.at_;
}

int TiffHandle::on_error(TIFF*, void* self, const char*, const char* format, va_list values) {
  std::array<char, 256> text{};
  std::vsnprintf(text.data(), text.size(), format, values);
  std::replace(text.begin(), text.end(), '\n', ' ');
  std::string& complaint = static_cast<TiffHandle*>(self)->complaint_;
  if (complaint.empty()) complaint = text.data();
  return 1;
}

}  // namespace frag
