// SPDX-License-Identifier: Apache-2.0
//
// Deletes the earlier versions of a dataset that hold withdrawn images.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/dataset/versions.h"

namespace frag {

// Whether the dataset in `folder` lists a withdrawn source; also if its table is absent or damaged.
bool may_hold_withdrawn(const std::filesystem::path& folder, const Marks& withdrawn);

// Deletes the kept versions and kept splits of `dataset` that hold images which its newest version
// has withdrawn. Errc::io.
void delete_withdrawn_versions(const std::filesystem::path& dataset);

}  // namespace frag
