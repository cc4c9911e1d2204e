// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/object_map.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  constexpr std::int64_t kEdge = 200;
  const auto objects = frag::ObjectMap::from_bytes(bytes, kEdge, kEdge);
  const std::string written = objects.bytes();
  if (frag::ObjectMap::from_bytes(written, kEdge, kEdge).bytes() != written) __builtin_trap();
  objects.pieces().resized(kEdge / 3, kEdge).numbers_in({0, 0, kEdge / 3, kEdge});
}
