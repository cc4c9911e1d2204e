// SPDX-License-Identifier: Apache-2.0
//
// How a TIFF file wants its channels to be shown, by OME-XML, ImageJ's metadata or QPTIFF. This
// changes neither pixels nor the names by which channels are picked. Pure function.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/image/draw.h"
#include "libfrag/image/formats/tiff_tags/tags.h"

namespace frag {

struct ChannelLook {
  std::string label{};  // ImageJ's; often it is only the name of a file
  std::optional<Colour> colour{};
};

// One for each of the first `channels`. What a damaged file does not say stays empty.
std::vector<ChannelLook> looks_of_channels(TiffTags tags, std::size_t channels);

}  // namespace frag
