// SPDX-License-Identifier: Apache-2.0
//
// Looks for Landlock and nginx, which the servers need and `frag doctor` reports on.
#pragma once

#include <string>

namespace frag {

// Returns the kernel's Landlock ABI version; negative if Landlock is missing or disabled.
long landlock_version();

// Whether the kernel has Landlock of Linux 5.19 or later.
bool can_confine();

// Returns the path of nginx in PATH or /usr/sbin, or throws Errc::not_found with how to install it.
std::string find_nginx();

}  // namespace frag
