// SPDX-License-Identifier: Apache-2.0
//
// The kinds of hosts that can do tasks.
#pragma once

namespace frag::bridge {

struct Platform {
  const char* name;    // in BOINC; it begins with the processor's
  const char* loader;  // of programs, which is a part of glibc
};

inline constexpr Platform kPlatforms[] = {
    {"x86_64-pc-linux-gnu", "/lib64/ld-linux-x86-64.so.2"},
    {"aarch64-unknown-linux-gnu", "/lib/ld-linux-aarch64.so.1"},
};

}  // namespace frag::bridge
