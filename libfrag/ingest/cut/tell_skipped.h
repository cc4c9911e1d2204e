// SPDX-License-Identifier: Apache-2.0
//
// Logs an event for each image that a cut has left out.
#pragma once

#include <vector>

#include "frag/cut.h"
#include "libfrag/base/events.h"

namespace frag {

inline void tell_skipped(const std::vector<SkippedImage>& skipped, const Notices& notices) {
  for (const SkippedImage& image : skipped) tell_left_out(image.name, notices.of(image.reason));
}

}  // namespace frag
