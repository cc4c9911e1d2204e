// SPDX-License-Identifier: Apache-2.0
//
// The image formats that frag reads: an allow-list, recognised by a file's first bytes. Only CIFAR
// batches, which have no header, are recognised by name. Pure functions; thread-safe.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "libfrag/image/formats/format.h"

namespace frag {

// Every format, in the order in which files are tested.
std::span<const Format> image_formats();

const Format& format_of(ImageFormat format);

// "JPEG", "TIFF", "whole slide", ...
const char* name_of(ImageFormat format);

// The extension for a stored copy of a file called `name`: ".jpg", ".tif", ... A copy of a CIFAR
// batch gets one by which it is recognised again: ".cifar10.bin" for "test_batch.bin".
std::string stored_extension(ImageFormat format, std::string_view name);

// Number of leading bytes that sniff_format() and unknown_format() need.
inline constexpr std::size_t kSniffedBytes = 1024;

// Recognises a format by the first kSniffedBytes of a file (or all of a shorter one). std::nullopt
// if it is not on the allow-list. `name` is the name of the file, needed only for CIFAR batches.
//
// A whole slide in a TIFF file is `tiff`, because only OpenSlide can distinguish them. A gzip file
// is `idx`, the only format that is read compressed.
std::optional<ImageFormat> sniff_format(std::string_view bytes, std::string_view name = {});

// True for a file in DICOM. OpenSlide 4 and later read whole slides in it, nothing reads others.
bool is_dicom(std::string_view bytes);

// True if a folder scan takes a file that begins with `bytes` for an image, whatever its name. Only
// names tell images in gzip files and CIFAR batches from other data, so both are false.
bool starts_like_image(std::string_view bytes);

// True for text that is not in one of the formats that unknown_format() names. `bytes` are the
// first kSniffedBytes, which sniff_format() does not recognise.
bool is_plain_text(std::string_view bytes);

// The error message for a file that sniff_format() does not recognise: "not an image that frag
// reads: a PDF file; save it as PNG or TIFF".
std::string unknown_format(std::string_view bytes);

// True if a user would expect the file to be an image, judging by its name. A folder scan reports
// such files if they cannot be read.
bool looks_like_image(const std::string& path);

// True for files that usually lie next to images: texts, tables, backups, unfinished copies and
// caches of file managers, judging by the name.
bool named_like_side_file(std::string_view name);

// True for a camera's raw file. It begins like a TIFF, but the image in there is only a thumbnail.
bool named_like_raw_photo(std::string_view name);

// True if the extension is one of whole slides.
bool named_like_slide(std::string_view name);

}  // namespace frag
