// SPDX-License-Identifier: Apache-2.0
//
// Finds personal information in the metadata of an image file. Reports the names of fields, never
// their values. Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace frag {

struct FileMetadata {
  std::vector<std::string> location;      // fields with a location: "GPSLatitude"
  std::vector<std::string> owner;         // with a person, institution or device: "Artist"
  std::vector<std::string> date;          // with a date: "DateTimeOriginal"
  std::vector<std::string> slide_images;  // additional images in a whole slide: "label", "macro"
  bool is_unread = false;                 // it may have further fields, which could not be read
};

// Reads the metadata of `file` (its whole contents) in any supported format: EXIF with GPS, XMP,
// IPTC, PNG texts, TIFF tags, and the additional images that OpenSlide finds in a whole slide.
// Ignores blank fields. Never fails. `name` tells formats that have no signature.
FileMetadata read_metadata(std::string_view file, std::string_view name = {});

}  // namespace frag
