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
  Image roots;  // the square roots of the levels' shares of their range, which keep dim ones apart
  double lowest, highest;  // that range
  double bright;           // the level that 0.1 % of the pixels exceed

  // In grey, with that display range.
  Image shown(double black, double white) const;
};

// The bytes of a file with all channels. It is empty for a slide and for a brightfield image in
// colour. Errors as FileLevels.
std::string pictures_of_channels(const Picture& picture);
// Absent if that file lacks the channel. Errc::bad_input if it is damaged.
std::optional<ChannelPicture> picture_of_channel(std::string file, const std::string& channel);

}  // namespace frag::trainer
