// SPDX-License-Identifier: Apache-2.0
//
// Reads the display colours and labels of a TIFF file's channels from OME-XML, ImageJ or QPTIFF
// metadata. They affect neither pixels nor the names by which channels are picked. Pure function.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/image/draw.h"
#include "libfrag/image/formats/tiff_tags/tags.h"

namespace frag {

struct ChannelLook {
  std::string label{};  // from ImageJ's metadata; often only the name of a file
  std::optional<Colour> colour{};
};

// The label and display colour of each of the first `channels`; empty where the file gives none.
std::vector<ChannelLook> looks_of_channels(TiffTags tags, std::size_t channels);

}  // namespace frag
