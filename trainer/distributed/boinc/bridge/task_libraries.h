// SPDX-License-Identifier: Apache-2.0
//
// Finds the installed shared libraries that a packed BOINC application must carry.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace frag::bridge {

// Maps a library's path within the application's folder of libraries to its installed file.
using Libraries = std::map<std::string, std::filesystem::path>;

// Whether packing omits `library`, such as "libavcodec.so.59", which others load but no task calls.
bool is_left_out(const std::string& library);

// `loader`, the libraries that it loads for `program`, and libvips' OpenSlide module with its
// libraries. Omits those for which is_left_out() holds, and those that only they need.
Libraries libraries_of_tasks(const std::filesystem::path& loader,
                             const std::filesystem::path& program);

}  // namespace frag::bridge
