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
  std::string line{};  // of the table
  Json row{};          // of the JSON
  std::vector<PictureRemark> remarks{};
  PictureFiles::Written files{};
  ComputedPart more{};  // blobs that its kind of model adds up
};

// Without the maps in memory.
std::string write_outcome(const ImageOutcome& outcome);
// Of its files, only the stem comes back. Absent if one of them is gone or was written again.
std::optional<ImageOutcome> read_outcome(std::string bytes);

}  // namespace frag::trainer
