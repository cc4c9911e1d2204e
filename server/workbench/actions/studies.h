// SPDX-License-Identifier: Apache-2.0
//
// The task "study", which runs `fragtrain study` on results. A study keeps its number and its
// labelled points when it is evaluated again. server/workbench/requests.md lists its keys.
#pragma once

#include <filesystem>
#include <string>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// Lists the last request of each study, with its "number". A study that has succeeded also has
// "command", "when" and "has_new_points".
Json list_studies(Project& project);

// Stores the request for a new study, or for the existing "study", and returns its task. HttpError
// 404 for an unknown study, result or table, and 400 for a result from before release 0.6.0.
Task prepare_study(Project& project, const Json& asked);
TaskPlan plan_study(const Project& project, const Task& task);

// Returns the column titles of the file `table["name"]`, in `table["upload"]` or else among the
// images. HttpError 400 if it has fewer than two; errors as read_table().
Json titles_of_design(const Project& project, const Json& table);
// Reads `table` ("name", perhaps "upload") as a plate map. Returns its "titles" and its "wells",
// each with "plate", "well" and "cells"; both are empty for another table. Errors as read_table().
Json plate_map_in_table(const Project& project, const Json& table);

// Runs a study of one result, with the project's rule for specimens, and returns the text of its
// specimens.csv. HttpError 404 if the project has no such rule.
std::string table_of_specimens(const Project& project, int result);

// Returns a study's points as list_points() does, each with the number of its "result"; those of
// deleted results are left out. HttpError 409 unless the study is evaluated.
Json list_points_of_study(Project& project, int study);
// Stores the "class" that `person` gives to a "point" of a study. HttpError 409 unless the study is
// evaluated and the point still lies at the "x" and "y" in `asked`.
void name_point_of_study(Project& project, int study, const Json& asked, const std::string& person);

void remove_study(Project& project, int study);
// Deletes a result, and all outputs that may show it, from all studies. Settings and points stay.
void remove_from_studies(Project& project, int result);
// Deletes every study that has ever included this result.
void remove_studies_with(Project& project, int result);

}  // namespace frag::workbench
