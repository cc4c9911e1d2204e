// SPDX-License-Identifier: Apache-2.0
//
// A person's labels reach `fragtrain auto` as ordinary tables and masks, so a user's files stay as
// they are.
#pragma once

#include "server/workbench/labels/corrections.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char *kLabelSheet = "labels.csv", *kLabelHistory = "history.csv";

struct TrainingInput {
  Json keys;               // of the recipe
  bool is_joined = false;  // the images are in kJoinedImages
};

// If the table has labels, it writes labels.csv and
// history.csv into the work folder, and the keys name the first. `was_seen`: a model has learned
// the images before. Errors as scan_for_recipe(); Errc::bad_input for fewer than two classes.
TrainingInput input_for_training(Project& project, const Settings& settings, CorrectionTable& table,
                                 bool was_seen);

}  // namespace frag::workbench
