// SPDX-License-Identifier: Apache-2.0
//
// The image formats that frag reads: an allow-list, recognised by a file's first bytes. Only CIFAR
// batches, which have no header, are recognised by name. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace frag {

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
};

inline constexpr ImageFormat kImageFormats[] = {
    ImageFormat::jpeg,  ImageFormat::png,  ImageFormat::tiff, ImageFormat::webp,
    ImageFormat::gif,   ImageFormat::pnm,  ImageFormat::idx,  ImageFormat::jpeg2000,
    ImageFormat::cifar, ImageFormat::slide};

// "JPEG", "TIFF", "whole slide", ...
const char* name_of(ImageFormat format);

// The extension for a stored copy: ".jpg", ".tif", ...
const char* extension_of(ImageFormat format);
// The same for a file called `name`. A copy of a CIFAR batch gets an extension by which it is
// recognised again: ".cifar10.bin" for "test_batch.bin".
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

// A record of a CIFAR batch: labels, then the planes (red, green, blue) of a 32x32 image.
struct CifarRecord {
  static constexpr std::int64_t kEdge = 32;
  static constexpr std::int64_t kPixelBytes = 3 * kEdge * kEdge;
  int label_bytes = 1;  // CIFAR-10: 1, the class; CIFAR-100: 2, the superclass and the class
  std::int64_t bytes() const { return label_bytes + kPixelBytes; }
};
// The records of the batch called `name`. std::nullopt unless it is a published name or one with an
// extension from stored_extension().
std::optional<CifarRecord> cifar_record(std::string_view name);

}  // namespace frag
