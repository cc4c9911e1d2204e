// SPDX-License-Identifier: Apache-2.0
//
// The BOINC platforms whose hosts can run tasks.
#pragma once

namespace frag::bridge {

struct Platform {
  const char* name;    // BOINC's name for it, which begins with the processor architecture
  const char* loader;  // the path of glibc's dynamic loader
};

inline constexpr Platform kPlatforms[] = {
    {"x86_64-pc-linux-gnu", "/lib64/ld-linux-x86-64.so.2"},
    {"aarch64-unknown-linux-gnu", "/lib/ld-linux-aarch64.so.1"},
};

}  // namespace frag::bridge
