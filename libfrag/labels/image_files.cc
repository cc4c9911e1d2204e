// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/image_files.h"

#include "libfrag/base/file.h"
#include "libfrag/image/formats/bio_formats.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/image/formats/read.h"

namespace frag {

FileKind kind_of_file(const std::filesystem::path& folder, const std::string& name) {
  if (looks_like_image(name) || vendor_format_of(name) != nullptr) return {};
  if (named_like_side_file(name)) {
    return {FileKind::side_file, "not an image, judging by its extension " +
                                     std::filesystem::path(name).extension().string()};
  }
  if (named_like_raw_photo(name))
    return {FileKind::other, "a camera's raw file; save it as PNG or TIFF"};
  const std::filesystem::path path = folder / name;
  if (!may_read(path)) return {FileKind::other, "no permission to read it"};
  const std::string start = FileReader(path).first(kSniffedBytes);
  if (starts_like_image(start)) return {};
  if (is_part_of_vendor_file(name, start))
    return {FileKind::side_file, "part of a file in a vendor format"};
  if (is_dicom(start)) {
    // A single image that cannot be read is a fault to report.
    if (!is_rest_of_slide(path, start)) return {};
    return {FileKind::side_file, "part of a whole slide"};
  }
  if (is_plain_text(start)) return {FileKind::side_file, "a text file"};
  return {FileKind::other, unknown_format(start)};
}

}  // namespace frag
