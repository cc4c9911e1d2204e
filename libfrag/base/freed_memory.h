// SPDX-License-Identifier: Apache-2.0
//
// Lets a program reuse the memory that it has freed. Only programs may call it, not libraries that
// are loaded into others.
#pragma once

#include <malloc.h>

namespace frag {

// Makes malloc keep up to `bytes` of freed memory for reuse. Otherwise glibc returns the buffers of
// each image to the system, which must then map and clear them again for the next one.
inline void keep_freed_bytes([[maybe_unused]] int bytes = 64 << 20) {
#ifdef __GLIBC__
  mallopt(M_MMAP_THRESHOLD, bytes);
  mallopt(M_TRIM_THRESHOLD, bytes);
#endif
}

}  // namespace frag
