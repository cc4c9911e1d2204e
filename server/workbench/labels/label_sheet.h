// SPDX-License-Identifier: Apache-2.0
//
// Passes a person's labels to `fragtrain auto` as ordinary tables and masks, in the work folder.
#pragma once

#include "server/workbench/labels/corrections.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char *kLabelSheet = "labels.csv", *kLabelHistory = "history.csv";

struct TrainingInput {
  Json keys;               // the keys of the training's recipe
  bool is_joined = false;  // train on the links in kJoinedImages, not on the settings' folder
};

// Returns the recipe keys for a training with the person's corrections, reviews or strokes. Writes
// labels.csv and history.csv into the work folder if needed. `was_seen`: a model has learned the
// images before. Errors as scan_for_recipe(); Errc::bad_input for fewer than two classes.
TrainingInput input_for_training(Project& project, const Settings& settings, CorrectionTable& table,
                                 bool was_seen);

}  // namespace frag::workbench
