// SPDX-License-Identifier: Apache-2.0
//
// Which files form one image, in the formats that have several. Any thread.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

namespace frag {

// Whether `image` is MRXS, VSI, OIF, VMS, VMU or DICOM, whose main file cannot be copied alone.
bool has_several_files(const std::filesystem::path& image);

// The other existing files that belong to the image whose main file is `image`, sorted. Errc::io.
std::vector<std::filesystem::path> other_files_of(const std::filesystem::path& image);

// Whether the file `name` lies in the data folder of an MRXS, VSI or OIF file in sorted `names`.
bool is_in_folder_of_image(const std::string& name, std::span<const std::string> names);

}  // namespace frag
