// SPDX-License-Identifier: Apache-2.0
//
// The first steps of `fragtrain auto`: a dataset whose groups keep copies together.
#pragma once

#include <filesystem>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// Surveys and cuts images, or copies the dataset of mirrors, into MODEL/dataset.frag; a dataset
// folder is only read. Then looks for copies, and writes MODEL/recipe.toml. Images are cut again by
// every call; an interrupted cut resumes. The dataset has at least two classes, and may have
// several splits.
//
// Errc::usage for several tars, for a recipe with a dataset, and if `model` is among the images or
// in the dataset; Errc::bad_input with fewer than two classes, or ambiguous ones; others as cut()
// and copy_dataset().
PreparedData prepare_data(const DataRequest& request, const std::filesystem::path& model);

// A JSON array with the "name" and "reason" of each skipped image.
Json skipped_json(const std::vector<SkippedImage>& skipped);

}  // namespace frag::trainer
