// SPDX-License-Identifier: Apache-2.0
//
// The random points of a result, which a person names one by one. The table is that of `fragtrain
// predict --points`. All throw HttpError 404 if the result has none.
#pragma once

#include <string>

#include "server/workbench/project.h"

namespace frag::workbench {

inline constexpr const char* kPointTable = "points.csv";
inline constexpr int kDrawnPoints = 500;

// {"image", "x", "y", "class"} of each, in their order; never the model's answers.
Json list_points(Project& project, int result);

// `point` counts from 1, and an empty name takes its class back. HttpError 400 unless the name is a
// class, "other" or "?".
void name_point(Project& project, int result, int point, const std::string& name,
                const std::string& person);

// As `fragtrain count --json` prints it. Errors as run_child().
Json count_points(const Project& project, int result);
// The table that it writes.
std::string table_of_count(const Project& project, int result);

// Copies the classes from the table in one folder to that in the other, if both have the same
// points.
void carry_points(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace frag::workbench
