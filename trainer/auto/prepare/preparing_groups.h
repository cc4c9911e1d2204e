// SPDX-License-Identifier: Apache-2.0
//
// The part of prepare_data() that settles the groups, and logs them.
#pragma once

#include <filesystem>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// Finds the groups of an existing dataset, with a warning if one spans splits. Changes no file.
SourceGroups find_groups_of_dataset(const DatasetFolder& folder, const DataRequest& request);

// Copies `groups` into the fields of `data`, and logs them with their notes and warnings.
void take_groups(const SourceGroups& groups, PreparedData& data);

// Writes the table for `frag cut --groups` that repeats these groups, or removes it if unneeded.
void write_groups(const std::filesystem::path& file, const DataRequest& request,
                  const SourceGroups& groups, const SourceTable& sources);

}  // namespace frag::trainer
