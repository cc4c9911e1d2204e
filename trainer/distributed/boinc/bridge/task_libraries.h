// SPDX-License-Identifier: Apache-2.0
//
// Which of this machine's libraries a task needs.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace frag::bridge {

// Files by the paths under which they are looked for, relative to one folder of libraries.
using Libraries = std::map<std::string, std::filesystem::path>;

// True for a library, such as "libavcodec.so.59", that others load but no task calls.
bool is_left_out(const std::string& library);

// The libraries that `loader` gives to `program`, and libvips' module for whole slides with its
// libraries; without those that are left out, or needed only by them.
Libraries libraries_of_tasks(const std::filesystem::path& loader,
                             const std::filesystem::path& program);

}  // namespace frag::bridge
