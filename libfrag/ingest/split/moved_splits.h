// SPDX-License-Identifier: Apache-2.0
//
// Warns about images that change their split when a dataset is cut again from the start.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/dataset/tables.h"

namespace frag {

// A warning about sources whose split in `tables` differs from that in `dataset`; "" if none does.
std::string note_on_moved_splits(const std::filesystem::path& dataset, const Tables& tables);

}  // namespace frag
