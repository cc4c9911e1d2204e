// SPDX-License-Identifier: Apache-2.0
//
// Converts the formats of microscope makers to OME-TIFF with Bio-Formats. Its licence is the GPL,
// so it runs as a program and is never linked. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

// The name of a file's vendor format by its extension, as "Zeiss CZI" for "a/b.czi"; else null.
const char* vendor_format_of(std::string_view name);

// Whether only Bio-Formats reads this file, by its extension and its first bytes.
bool is_vendor_file(const std::filesystem::path& path);

// The extensions of all vendor formats, as in ".czi".
std::vector<std::string> vendor_extensions();

// True for a file that Bio-Formats reads together with another, such as the tiles of a VSI slide.
// `start` is its first bytes.
bool is_part_of_vendor_file(std::string_view name, std::string_view start);

// Bio-Formats on this machine: the jar in $FRAG_BIOFORMATS, or else bfconvert in $PATH.
struct BioFormats {
  std::vector<std::string> command;  // starts the converter; empty if it cannot run
  std::string place;                 // the path of the jar or the program; empty if none is known
  std::string advice;                // what to install, if `command` is empty
};
BioFormats find_bio_formats();

// Why the vendor file `name` cannot be converted on this machine; empty if it can.
std::string obstacle_to_converting(std::string_view name);

// Writes all series, levels and channels of a vendor file into the empty `folder`, and returns the
// path of the OME-TIFF. Equal files give equal bytes. Errc::bad_input if Bio-Formats is missing or
// cannot read the file; Errc::io; Errc::interrupted.
std::filesystem::path convert_vendor_file(const std::filesystem::path& file,
                                          const std::filesystem::path& folder);

}  // namespace frag
