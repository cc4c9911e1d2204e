// SPDX-License-Identifier: Apache-2.0
//
// Predicts what cut() will make of a folder of images, without cutting it.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "frag/cut.h"

namespace frag {

struct PlannedPart {
  std::string name;  // of a class or split
  std::uint64_t sources = 0;
  std::uint64_t fragments = 0;
};

struct CutPlan {
  std::uint64_t sources = 0;
  std::uint64_t fragments = 0;
  // True if the recipe drops fragments by their content, so that there may be fewer.
  bool upper_bounds = false;
  std::uint64_t dataset_bytes = 0;   // size of the dataset
  std::uint64_t fragment_bytes = 0;  // of all fragments as uncompressed files
  std::vector<PlannedPart> classes;  // empty if classes lie within source images
  std::vector<PlannedPart> splits;
  std::string split_problem;  // why cut() would refuse the split; empty if it would not
  std::vector<SkippedImage> skipped;
  std::vector<std::string> notes;  // possible mistakes, one sentence each
};

// Reads the headers of all images in `request.images`, and the pixels of a few. Only `images`,
// `recipe`, `keys` and `survey` of the request are used. It searches for no specimens, so the
// splits of a cut may differ. Errors as cut().
CutPlan plan(const CutRequest& request);

}  // namespace frag
