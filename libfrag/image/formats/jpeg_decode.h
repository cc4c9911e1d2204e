// SPDX-License-Identifier: Apache-2.0
//
// Decodes intact JPEG files faster than libvips. Private to libfrag/image. Thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libfrag/image/image.h"
#include "libfrag/image/page.h"

namespace frag {

// True if libjpeg's warning is about extra bytes after the pixels. They are common, and most of
// these files are intact.
bool is_extra_data(std::string_view warning);

// True if it is about extra bytes before a restart marker. The functions below accept them if they
// are padding (jpeg_padding.h).
bool is_data_before_restart(std::string_view warning);

// Errc::bad_input for corrupt data, with libjpeg's warning.
[[noreturn]] void throw_damaged_jpeg(const std::string& warning);

// Returns the stored pixels of a JPEG file of width x height with `channels` (1 or 3), without
// applying its orientation. They equal those from libvips, because both use libjpeg-turbo with the
// accurate transform and smooth chroma. Returns std::nullopt on any error or warning; libvips then
// decides whether the file is damaged. It accepts corrupt data, which is Errc::bad_input here from
// decoder 2 on.
std::optional<Image> decode_clean_jpeg(std::string_view bytes, std::int64_t width,
                                       std::int64_t height, std::int64_t channels, Decoder version);

// Errc::bad_input if the file has corrupt data, as decode_clean_jpeg() from decoder 2 on. Needs
// only 1/64 of the memory for pixels, because it decodes them at 1/8 of their size.
void require_intact_jpeg(std::string_view bytes, std::int64_t width, std::int64_t height,
                         std::int64_t channels);

}  // namespace frag
