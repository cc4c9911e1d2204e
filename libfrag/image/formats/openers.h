// SPDX-License-Identifier: Apache-2.0
//
// Opens the formats that libvips alone would misread. Decoder 1 takes what libvips gives; from
// decoder 3 on, libtiff reads TIFF files. Errors as Format::open. Private to libfrag/image.
#pragma once

#include "libfrag/image/formats/format.h"

namespace frag {

Format::Opened open_tiff(const Format& format, HeldFile file);
Format::Opened open_tiff_part(const Format& format, const FilePart& part);
Format::Opened open_pnm(const Format& format, HeldFile file);
Format::Opened open_jpeg2000(const Format& format, HeldFile file);

}  // namespace frag
