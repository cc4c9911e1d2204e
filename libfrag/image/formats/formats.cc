// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/formats.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "libfrag/base/text.h"

namespace frag {
namespace {

using namespace std::string_view_literals;

struct FormatRow {
  ImageFormat format;
  const char* name;
  const char* extension;
};
constexpr FormatRow kFormats[] = {
    {ImageFormat::jpeg, "JPEG", ".jpg"},
    {ImageFormat::png, "PNG", ".png"},
    {ImageFormat::tiff, "TIFF", ".tif"},
    {ImageFormat::webp, "WebP", ".webp"},
    {ImageFormat::gif, "GIF", ".gif"},
    {ImageFormat::pnm, "PNM", ".pnm"},
    {ImageFormat::jpeg2000, "JPEG 2000", ".jp2"},
    {ImageFormat::slide, "whole slide", ".svs"},
    {ImageFormat::idx, "IDX", ".idx"},
    {ImageFormat::cifar, "CIFAR", ".bin"},
};

constexpr std::string_view kStoredCifar10 = ".cifar10.bin", kStoredCifar100 = ".cifar100.bin";

struct MagicRow {
  ImageFormat format;
  std::string_view magic;
};
constexpr MagicRow kMagics[] = {
    {ImageFormat::jpeg, "\xff\xd8\xff"sv},
    {ImageFormat::png, "\x89PNG\r\n\x1a\n"sv},
    {ImageFormat::tiff, "II\x2a\x00"sv},
    {ImageFormat::tiff, "MM\x00\x2a"sv},
    {ImageFormat::tiff, "II\x2b\x00"sv},  // BigTIFF
    {ImageFormat::tiff, "MM\x00\x2b"sv},
    {ImageFormat::gif, "GIF87a"sv},
    {ImageFormat::gif, "GIF89a"sv},
    {ImageFormat::jpeg2000, "\x00\x00\x00\x0cjP  \r\n\x87\n"sv},
    {ImageFormat::jpeg2000, "\xff\x4f\xff\x51"sv},
    {ImageFormat::idx, "\x1f\x8b"sv},
};

constexpr const char* kSaveAs = "save it as PNG or TIFF";
constexpr const char* kScaleAdvice = "scale it to 8 or 16 bits and save it as PNG or TIFF";
constexpr const char* kExport = "export it as OME-TIFF or TIFF";

struct RefusedRow {
  std::size_t at;
  std::string_view magic;
  const char* what;
  const char* advice;
};
// A longer signature comes before a shorter one that would also match.
constexpr RefusedRow kRefused[] = {
    {0, "%PDF"sv, "a PDF file", kSaveAs},
    {4, "ftyphei"sv, "a HEIC file", kSaveAs},
    {4, "ftyphev"sv, "a HEIC file", kSaveAs},
    {4, "ftypmif1"sv, "a HEIF file", kSaveAs},
    {4, "ftypavi"sv, "an AVIF file", kSaveAs},
    {4, "ftyp"sv, "a video", "save its frames as PNG or TIFF"},
    {128, "DICM"sv, "a DICOM file",
     "for whole slides, install OpenSlide 4; or export it as OME-TIFF, for example with QuPath"},
    {0, "ZISRAWFILE"sv, "a Zeiss CZI file", kExport},
    {0, "\xda\xce\xbe\x0a"sv, "a Nikon ND2 file", kExport},
    {0, "\x70\x00\x00\x00"sv, "a Leica LIF file", kExport},
    {0, "\x89HDF"sv, "an HDF5 file", kExport},
    {0, "SIMPLE  ="sv, "a FITS file", kExport},
    {0, "\x93NUMPY"sv, "a NumPy array", kSaveAs},
    {0, "8BPS"sv, "a Photoshop file", kSaveAs},
    {0, "\x00\x00\x00\x0cJXL "sv, "a JPEG XL file", kSaveAs},
    {0, "\xff\x0a"sv, "a JPEG XL file", kSaveAs},
    {0, "II\xbc\x01"sv, "a JPEG XR file", kSaveAs},
    {0, "v/1\x01"sv, "an OpenEXR file", kScaleAdvice},
    {0, "#?RADIANCE"sv, "a Radiance HDR file", kScaleAdvice},
    {0, "\x00\x00\x01\x00"sv, "a Windows icon", kSaveAs},
    {0, "\x1f\x8b"sv, "a gzip file", "unpack it"},
    {0, "PK\x03\x04"sv, "a ZIP archive", "unpack it"},
    {0, "7z\xbc\xaf\x27\x1c"sv, "a 7-Zip archive", "unpack it"},
    {0, "Rar!"sv, "a RAR archive", "unpack it"},
    {257, "ustar"sv, "a tar archive", "unpack it"},
    {0, "<svg"sv, "an SVG drawing", kSaveAs},
    {0, "%!PS"sv, "a PostScript file", kSaveAs},
    {0, "PF\n"sv, "a floating-point PFM file", kScaleAdvice},
    {0, "Pf\n"sv, "a floating-point PFM file", kScaleAdvice},
    {0, "P7\n"sv, "a PAM file", kSaveAs},
    {0, "BM"sv, "a BMP file", kSaveAs},
};

constexpr std::array kImageExtensions = {
    ".jpg"sv, ".jpeg"sv, ".png"sv, ".tif"sv, ".tiff"sv, ".gif"sv, ".webp"sv, ".jp2"sv, ".j2k"sv,
    ".jpx"sv, ".pbm"sv, ".pgm"sv, ".ppm"sv, ".pnm"sv,
    // Cannot be read, but users should be told.
    ".bmp"sv, ".heic"sv, ".avif"sv, ".jxl"sv, ".psd"sv, ".czi"sv, ".nd2"sv, ".lif"sv};
constexpr std::array kSlideExtensions = {".svs"sv, ".ndpi"sv, ".mrxs"sv,    ".scn"sv,
                                         ".vms"sv, ".vmu"sv,  ".svslide"sv, ".bif"sv};

// The ends of extensions: ".jpg~" is a backup too.
constexpr std::array kSideFileEndings = {
    ".txt"sv, ".csv"sv, ".tsv"sv,  ".json"sv,     ".jsonl"sv, ".geojson"sv, ".xml"sv,  ".html"sv,
    ".htm"sv, ".md"sv,  ".toml"sv, ".yaml"sv,     ".yml"sv,   ".ini"sv,     ".log"sv,  ".py"sv,
    ".sh"sv,  ".db"sv,  "~"sv,     "_original"sv, ".bak"sv,   ".orig"sv,    ".part"sv, ".tmp"sv};
constexpr std::array kRawPhotoExtensions = {".dng"sv, ".nef"sv, ".nrw"sv, ".cr2"sv, ".arw"sv,
                                            ".sr2"sv, ".srw"sv, ".pef"sv, ".3fr"sv, ".erf"sv,
                                            ".iiq"sv, ".kdc"sv, ".dcr"sv};

std::string lower(std::string_view text) {
  std::string out(text);
  std::transform(out.begin(), out.end(), out.begin(),
                 [](unsigned char letter) { return static_cast<char>(std::tolower(letter)); });
  return out;
}

std::string_view file_name(std::string_view path) {
  const std::size_t slash = path.find_last_of('/');
  return slash == std::string_view::npos ? path : path.substr(slash + 1);
}

template <class Endings>
bool ends_with_any(std::string_view text, const Endings& endings) {
  return std::any_of(endings.begin(), endings.end(),
                     [&](std::string_view ending) { return text.ends_with(ending); });
}

// A PNM file starts with "P1" to "P6" and white space.
bool is_pnm(std::string_view bytes) {
  return bytes.size() > 2 && bytes[0] == 'P' && bytes[1] >= '1' && bytes[1] <= '6' &&
         (bytes[2] == ' ' || bytes[2] == '\n' || bytes[2] == '\r' || bytes[2] == '\t');
}

// An IDX file starts with two zero bytes, the type of its samples (8: unsigned bytes, 9: signed
// bytes, B to E: wider types) and the number of dimensions.
bool is_idx(std::string_view bytes) {
  if (bytes.size() < 4 || bytes[0] != 0 || bytes[1] != 0) return false;
  const int type = static_cast<unsigned char>(bytes[2]);
  const int dimensions = static_cast<unsigned char>(bytes[3]);
  return (type == 8 || type == 9 || (type >= 0xb && type <= 0xe)) && dimensions >= 1 &&
         dimensions <= 8;
}

bool is_text(std::string_view bytes) {
  return std::all_of(bytes.begin(), bytes.end(), [](unsigned char letter) {
    return letter >= 0x80 || (letter >= 0x20 && letter != 0x7f) || letter == '\n' ||
           letter == '\r' || letter == '\t' || letter == '\f';
  });
}

const RefusedRow* find_refused(std::string_view bytes) {
  const auto* row =
      std::find_if(std::begin(kRefused), std::end(kRefused), [bytes](const auto& one) {
        return bytes.size() > one.at && bytes.substr(one.at).starts_with(one.magic);
      });
  return row == std::end(kRefused) ? nullptr : row;
}

bool is_drawing(std::string_view bytes) {
  return is_text(bytes) && bytes.find("<svg") != std::string_view::npos;
}

}  // namespace

const char* name_of(ImageFormat format) {
  for (const auto& row : kFormats) {
    if (row.format == format) return row.name;
  }
  return "";
}

const char* extension_of(ImageFormat format) {
  for (const auto& row : kFormats) {
    if (row.format == format) return row.extension;
  }
  return "";
}

std::string stored_extension(ImageFormat format, std::string_view name) {
  const auto record = cifar_record(name);
  if (format != ImageFormat::cifar || !record) return extension_of(format);
  return std::string(record->label_bytes == 1 ? kStoredCifar10 : kStoredCifar100);
}

std::optional<ImageFormat> sniff_format(std::string_view bytes, std::string_view name) {
  if (cifar_record(name)) return ImageFormat::cifar;
  for (const auto& row : kMagics) {
    if (bytes.starts_with(row.magic)) return row.format;
  }
  if (bytes.starts_with("RIFF") && bytes.size() >= 12 && bytes.substr(8, 4) == "WEBP")
    return ImageFormat::webp;
  if (is_pnm(bytes)) return ImageFormat::pnm;
  if (is_idx(bytes)) return ImageFormat::idx;
  return std::nullopt;
}

bool is_dicom(std::string_view bytes) {
  return bytes.size() > 132 && bytes.substr(128, 4) == "DICM";
}

bool starts_like_image(std::string_view bytes) {
  const auto format = sniff_format(bytes);
  // An IDX file with fewer dimensions has labels or vectors.
  if (format == ImageFormat::idx) return bytes[0] == 0 && (bytes[3] == 3 || bytes[3] == 4);
  return format.has_value();
}

bool is_plain_text(std::string_view bytes) {
  return !bytes.empty() && is_text(bytes) && find_refused(bytes) == nullptr && !is_drawing(bytes);
}

std::string unknown_format(std::string_view bytes) {
  const std::string start = "not an image that frag reads: ";
  if (bytes.empty()) return start + "an empty file; copy it again";
  bytes = bytes.substr(0, kSniffedBytes);
  if (const RefusedRow* row = find_refused(bytes)) return start + row->what + "; " + row->advice;
  if (is_drawing(bytes)) return start + "an SVG drawing; " + kSaveAs;
  if (is_text(bytes)) return start + "a text file; copy the image again";
  return start + "an unknown format; " + kSaveAs;
}

bool looks_like_image(const std::string& path) {
  const std::string name = lower(file_name(path));
  const bool raw_set = name.find("-idx3-ubyte") != std::string::npos ||
                       name.find("-idx4-ubyte") != std::string::npos;
  return raw_set || cifar_record(name) || named_like_slide(name) ||
         ends_with_any(name, kImageExtensions);
}

bool named_like_side_file(std::string_view name) {
  return ends_with_any(lower_extension(name), kSideFileEndings);
}

bool named_like_raw_photo(std::string_view name) {
  return ends_with_any(lower_extension(name), kRawPhotoExtensions);
}

bool named_like_slide(std::string_view name) {
  return ends_with_any(lower(name), kSlideExtensions);
}

std::optional<CifarRecord> cifar_record(std::string_view name) {
  name = file_name(name);
  if (name == "train.bin" || name == "test.bin" || name.ends_with(kStoredCifar100))
    return CifarRecord{2};
  const bool numbered = name.starts_with("data_batch_") && name.ends_with(".bin");
  if (numbered || name == "test_batch.bin" || name.ends_with(kStoredCifar10)) return CifarRecord{1};
  return std::nullopt;
}

}  // namespace frag
