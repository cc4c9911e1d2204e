// SPDX-License-Identifier: Apache-2.0
//
// The versions of how groups are assigned to splits; assign.h describes all.
#pragma once

namespace frag {

// A dataset keeps its version when images are added; `frag split` uses the newest that it needs.
enum class Splitter {
  v1 = 1,  // by the most frequent class of a group, in a keyed order
  v2 = 2,  // by all classes of a group, with a search for the nearest shares
  v3 = 3,  // the same by the classes in the masks, and train gets each of them first
  v4 = 4,  // as 3; with the default shares, the test gets three groups of a class that has ten
};
inline constexpr Splitter kNewestSplitter = Splitter::v4;

}  // namespace frag
