// SPDX-License-Identifier: Apache-2.0
//
// Packs the installed fragtrain as a BOINC application that needs only a Linux kernel and a shell.
// The application carries its libraries, down to glibc and the loader.
#pragma once

#include <filesystem>

namespace frag::bridge {

// Packs fragtrain into FOLDER/PLATFORM (app_version.h), tests that it starts, and returns that
// path. Equal installations give equal files. Errc::not_found if no fragtrain can be packed.
std::filesystem::path pack_application(const std::filesystem::path& folder);

}  // namespace frag::bridge
