// SPDX-License-Identifier: Apache-2.0
//
// The task "study", which runs `fragtrain study` on results. A study keeps its number and its named
// points when it is evaluated again. server/workbench/requests.md lists its keys.
#pragma once

#include <filesystem>
#include <string>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// What was last asked for each, with its "number". If that has succeeded, it also has "command",
// "when" and "has_new_points".
Json list_studies(Project& project);

// HttpError 404 if the study, a result or the table does not exist, and 400 for a result that was
// measured before 0.6.0.
Task prepare_study(Project& project, const Json& asked);
TaskPlan plan_study(const Project& project, const Task& task);

// These two read the table with that "name", in an "upload" or else among the images. Errors as
// read_table(); the first gives HttpError 400 without two titles.
Json titles_of_table(const Project& project, const Json& table);
// Its "titles", and its "wells", each with its "plate", "well" and "cells"; none for another
// kind of table.
Json plate_map_in_table(const Project& project, const Json& table);

// The file specimens.csv of a study of that result alone, by the project's rule for specimens.
// HttpError 404 if the project has no such rule.
std::string table_of_specimens(const Project& project, int result);

// As list_points(), with the number of the "result" of each, and without those of deleted results.
// This and the next throw HttpError 409 unless the study is evaluated.
Json list_points_of_study(Project& project, int study);
// `asked` has the "point" and its "class". HttpError 409 if its "x" and "y" are no longer those.
void name_point_of_study(Project& project, int study, const Json& asked, const std::string& person);

void remove_study(Project& project, int study);
// Deletes the pictures and names of a result's images. The choices and the named points stay.
void remove_from_studies(Project& project, int result);
// Deletes every study that has ever had this result.
void remove_studies_with(Project& project, int result);

}  // namespace frag::workbench
