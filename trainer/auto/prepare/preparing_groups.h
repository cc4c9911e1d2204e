// SPDX-License-Identifier: Apache-2.0
//
// The part of prepare_data() that finds and stores the groups.
#pragma once

#include <filesystem>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// Fills the groups of `data` by survey_groups(). Warns of copies in two classes, and of groups in
// two splits if those stay. Changes no file.
void find_groups(const DataRequest& request, bool keeps_splits, PreparedData& data);

// Gives the dataset of `data` these groups, and opens it again. It is then the one that a cut with
// the table `file` makes, which is written if the request has a table or if groups changed, else
// removed.
void store_groups(const std::filesystem::path& file, const DataRequest& request, bool keeps_splits,
                  PreparedData& data);

}  // namespace frag::trainer
