// SPDX-License-Identifier: Apache-2.0
//
// The part of prepare_data() that takes the groups, and tells the user about them.
#pragma once

#include <filesystem>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// For a dataset that is already cut. Warns of groups in two splits. Changes no file.
SourceGroups find_groups_of_dataset(const DatasetFolder& folder, const DataRequest& request);

// Fills the groups of `data`.
void take_groups(const SourceGroups& groups, PreparedData& data);

// Writes the table with which a cut gives the groups of this dataset, or removes it if the cut
// needs none.
void write_groups(const std::filesystem::path& file, const DataRequest& request,
                  const SourceGroups& groups, const SourceTable& sources);

}  // namespace frag::trainer
