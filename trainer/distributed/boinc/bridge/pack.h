// SPDX-License-Identifier: Apache-2.0
//
// Makes an application of this machine's fragtrain that needs only a Linux kernel and a shell. It
// carries its libraries, down to glibc and the loader.
#pragma once

#include <filesystem>

namespace frag::bridge {

// Writes it to FOLDER/PLATFORM (see app_version.h), starts it once, and returns that path. Equal
// installations give equal files. Throws Errc::not_found, saying what to do, if this machine has no
// fragtrain that can be packed.
std::filesystem::path pack_application(const std::filesystem::path& folder);

}  // namespace frag::bridge
