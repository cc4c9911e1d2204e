// SPDX-License-Identifier: Apache-2.0
//
// All that a prediction needs of an image once its files are written. A value.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "frag/model.h"
#include "trainer/data/part_result.h"
#include "trainer/prediction/output/picture_files.h"

namespace frag::trainer {

struct ImageOutcome {
  Prediction prediction{};
  std::string line{};  // the image's line of the CSV table
  Json row{};          // the image's entry in the JSON output
  std::vector<PictureRemark> remarks{};
  PictureFiles::Written files{};
  ComputedPart more{};  // further blobs, which the kind of model sums over the images
};

// Serialises an outcome for ResumeCache, without its prediction's maps in memory.
std::string write_outcome(const ImageOutcome& outcome);
// Parses write_outcome(); of `files`, only the stem. Absent if an output is gone or has changed.
std::optional<ImageOutcome> read_outcome(std::string bytes);

}  // namespace frag::trainer
