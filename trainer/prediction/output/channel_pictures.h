// SPDX-License-Identifier: Apache-2.0
//
// Small pictures of each channel of a fluorescence image. A result keeps them, so that the figure
// of a study can show a marker that the model has not seen, and all panels in one display range.
#pragma once

#include <optional>
#include <string>

#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

struct ChannelPicture {
  Image roots;  // 8 bits: the root of each level's place in the range, which keeps dim ones apart
  double lowest, highest;  // the range of the channel's levels
  double bright;           // the level that 0.1 % of the pixels exceed

  // Returns the channel as a grey image, with the levels from `black` to `white` as display range.
  Image shown(double black, double white) const;
};

// Returns the bytes of a file with a small picture of each channel. Empty for a whole-slide image
// and for a brightfield image in colour. Errors as FileLevels.
std::string pictures_of_channels(const Picture& picture);
// Reads a channel from pictures_of_channels(). Absent if it lacks it; Errc::bad_input if damaged.
std::optional<ChannelPicture> picture_of_channel(std::string file, const std::string& channel);

}  // namespace frag::trainer
