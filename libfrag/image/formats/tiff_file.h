// SPDX-License-Identifier: Apache-2.0
//
// Reads TIFF files through libtiff, from decoder 3 on. Private to libfrag/image. Thread-safe.
#pragma once

#include "libfrag/image/formats/paged_file.h"
#include "libfrag/image/formats/tiff_handle.h"

namespace frag {

// Opens a TIFF file with a page per directory, or one page for a pyramid. Errc::bad_input if the
// first directory cannot be read, or if there are more than 2^20; also Errc::io.
Format::Opened open_tiff_directories(TiffBytes bytes, Decoder decoder);

}  // namespace frag
