// SPDX-License-Identifier: Apache-2.0
//
// A BMP file.
#include "libfrag/image/formats/bmp.h"
#include "libfrag/image/formats/paged_file.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  if (!frag::is_bmp(bytes, {})) return;
  const auto file = frag::open_bmp({}, {bytes, nullptr, {}});
  const frag::PageInfo info = file->info(0);
  if (info.width * info.height <= 1 << 20) file->read(0, {}, {0, 0, info.width, info.height});
}
