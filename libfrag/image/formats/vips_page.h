// SPDX-License-Identifier: Apache-2.0
//
// Describes a page of a file that libvips reads: its size, its kind of pixels, and where its levels
// are. Private to libfrag/image.
#pragma once

#include <string>
#include <vector>

#include "libfrag/image/formats/samples.h"
#include "libfrag/image/formats/vips_open.h"
#include "libfrag/image/page.h"

namespace frag {

struct VipsPage {
  PageInfo info;
  SampleKind kind;
  Orientation orientation;
  std::vector<VipsPart> parts;  // one per level
  bool may_have_dye = false;    // in the place of alpha
};

// The frames or TIFF directories of a file.
struct VipsPages {
  std::uint32_t count = 1;
  bool are_levels = false;  // of one pyramid, which counts as one page
  std::string description;  // of the first; in many stacks, the others have none
};

// Throws VError.
VipsPages survey_pages(const VipsInput& input);

// Throws VError, or Errc::bad_input for an unsupported kind of pixels.
VipsPage describe_page(const VipsInput& input, std::uint32_t page, const VipsPages& pages);

}  // namespace frag
