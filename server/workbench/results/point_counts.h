// SPDX-License-Identifier: Apache-2.0
//
// Point counts: a person labels the random points of a result, from `fragtrain predict --points`,
// to correct its area fractions. Functions that take a `result` throw HttpError 404 if it has none.
#pragma once

#include <filesystem>
#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kPointTable = "points.csv";
inline constexpr const char* kPointAnswers = "points.answers.json";
inline constexpr int kDrawnPoints = 500;

// Returns the path of a result's points.csv. HttpError 404 if the result has no points.
std::filesystem::path file_of_points(const Project& project, int result);

// Lists "point", "image", "x", "y" and "class" of each point in `file`, in order, but never the
// model's answers. The file may also be that of a study, which names no images.
Json list_points(Project& project, const std::filesystem::path& file);

// Stores `name` as the class of `point` (from 1) in the table `file`; empty takes the class back.
// HttpError 400 unless the name is a class, "other" or "?".
void name_point(Project& project, const std::filesystem::path& file, int point,
                const std::string& name, const std::string& person);

// Returns the corrected area fractions as `fragtrain count --json` does. Errors as run_child().
Json count_points(const Project& project, int result);
// Returns the corrected area fractions as the CSV table of `fragtrain count`.
std::string table_of_count(const Project& project, int result);
// Returns an HTML page with the corrected area fractions, and the Methods of model and count.
std::string report_of_count(const Project& project, int result);

// Copies points.csv, with a person's labels, between two results' folders if their points match.
void carry_points(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace frag::workbench
