// SPDX-License-Identifier: Apache-2.0
//
// The versions of how groups are assigned to splits; assign.h describes both.
#pragma once

namespace frag {

// A dataset keeps its version when images are added; `frag split` uses the newest.
enum class Splitter {
  v1 = 1,  // by the most frequent class of a group, in a keyed order
  v2 = 2,  // by all classes of a group, with a search for the nearest shares
};
inline constexpr Splitter kNewestSplitter = Splitter::v2;

}  // namespace frag
