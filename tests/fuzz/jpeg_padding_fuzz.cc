// SPDX-License-Identifier: Apache-2.0
//
// A JPEG file with restart markers. Removing its padding must not make it longer.
#include "libfrag/image/formats/jpeg_padding.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  const auto plain = frag::without_restart_padding(bytes);
  if (plain && plain->size() > bytes.size()) __builtin_trap();
}
