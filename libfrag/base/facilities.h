// SPDX-License-Identifier: Apache-2.0
//
// What the servers need from the system, and `frag doctor` asks for too.
#pragma once

#include <string>

namespace frag {

// Of the kernel's Landlock; negative if it has none, or forbids its use.
long landlock_version();

// Whether the kernel has Landlock of Linux 5.19 or later.
bool can_confine();

// Errc::not_found, with the way to install it.
std::string find_nginx();

}  // namespace frag
