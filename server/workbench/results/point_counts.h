// SPDX-License-Identifier: Apache-2.0
//
// The random points of a result, which a person names one by one. The table is that of `fragtrain
// predict --points`. All throw HttpError 404 if the result has none.
#pragma once

#include <filesystem>
#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kPointTable = "points.csv";
inline constexpr const char* kPointAnswers = "points.answers.json";
inline constexpr int kDrawnPoints = 500;

// Its table. The next two also take that of a study, which names no images.
std::filesystem::path file_of_points(const Project& project, int result);

// {"image", "x", "y", "class"} of each, in their order; never the model's answers.
Json list_points(Project& project, const std::filesystem::path& file);

// `point` counts from 1, and an empty name takes its class back. HttpError 400 unless the name is a
// class, "other" or "?".
void name_point(Project& project, const std::filesystem::path& file, int point,
                const std::string& name, const std::string& person);

// As `fragtrain count --json` prints it. Errors as run_child().
Json count_points(const Project& project, int result);
// The table that it writes.
std::string table_of_count(const Project& project, int result);
// A page with these figures, and with the Methods of the model and of the count.
std::string report_of_count(const Project& project, int result);

// Copies the classes from the table in one folder to that in the other, if both have the same
// points.
void carry_points(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace frag::workbench
