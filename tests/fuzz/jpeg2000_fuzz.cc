// SPDX-License-Identifier: Apache-2.0
//
// The header of a JPEG 2000 file.
#include "libfrag/image/formats/vips_misread.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  frag::require_plain_grid(bytes);
}
