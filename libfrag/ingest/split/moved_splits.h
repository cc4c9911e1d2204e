// SPDX-License-Identifier: Apache-2.0
//
// Tells which images change their split if a dataset is cut again from the start.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/dataset/tables.h"

namespace frag {

// Call before `tables` replace the dataset. Empty if no source moves.
std::string note_on_moved_splits(const std::filesystem::path& dataset, const Tables& tables);

}  // namespace frag
