// SPDX-License-Identifier: Apache-2.0
//
// The tables that the page exports, as CSV. A command has written them, and these functions add
// what a person has said since: labels, reviews, and the threshold of positive objects.
#pragma once

#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kProposals = "labelling/sort/proposals.csv";  // below the work folder

// A row per image. With classes, `final_class` is that of a person or else the prediction, and
// `final_class_from` says which. With a threshold, a column counts the objects above it.
std::string table_of_images(Project& project, int result);
// A row per object. With a threshold, a column has 1 for those above it.
std::string table_of_objects(const Project& project, int result);
// The last proposals of `fragtrain sort`, with the labels as they are now.
std::string table_of_proposals(Project& project);

// Notes the classes that a person has given in the folder that a study reads.
void pass_classes_to_study(Project& project, int result);

}  // namespace frag::workbench
