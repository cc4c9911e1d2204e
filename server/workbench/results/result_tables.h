// SPDX-License-Identifier: Apache-2.0
//
// The tables that the page exports, as CSV. A command has written them, and these functions add a
// person's later input: labels, reviews, and the threshold of positive objects.
#pragma once

#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kProposals = "labelling/sort/proposals.csv";  // below the work folder

// Returns a result's CSV of images. `final_class` is a person's class or else the predicted one,
// and `final_class_from` says which. With Settings::positive, a column counts positive objects.
std::string table_of_images(Project& project, int result);
// Returns a result's CSV of objects. With Settings::positive, a column has 1 for positive ones.
std::string table_of_objects(const Project& project, int result);
// Returns the last proposals of `fragtrain sort` as CSV, updated with the current labels.
std::string table_of_proposals(Project& project);

// Writes the classes that a person has corrected into the result's result.json, which studies read.
void pass_classes_to_study(Project& project, int result);

}  // namespace frag::workbench
