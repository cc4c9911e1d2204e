// SPDX-License-Identifier: Apache-2.0
//
// Corrections reach `fragtrain auto` as an ordinary table of labels, so a user's files stay as they
// are.
#pragma once

#include "server/workbench/project.h"

namespace frag::workbench {

inline constexpr const char* kLabelSheet = "labels.csv";

// The keys of the recipe to train with. If corrections apply, it writes labels.csv into the work
// folder, and the keys name that table. Errors as scan_for_recipe(); Errc::bad_input if the table
// would not be read as it is meant.
Json keys_for_training(const Project& project, const Settings& settings,
                       const Corrections& corrections);

}  // namespace frag::workbench
