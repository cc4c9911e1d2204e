// SPDX-License-Identifier: Apache-2.0
//
// The classifiers of a project, each in a folder of its own.
#pragma once

#include <filesystem>
#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kModels = "models";
inline constexpr const char* kTraining = "training";  // the folder of `auto`
inline constexpr const char* kMade = "made.json";     // what a model was made from; written last
inline constexpr const char* kModelFile = "weights.safetensors";
inline constexpr const char *kTrainedFacts = "auto.json", *kOpenedFacts = "report.json";
inline constexpr std::size_t kLongestModelName = 100;

// Below the work folder. HttpError 404 if there is no such model.
std::filesystem::path model_folder(const Project& project, int number);

// The classes, views and verdict of the model in that folder.
Json facts_of_model(const std::filesystem::path& folder);

// Makes a model of the folder with that number, which has its weights and facts. Classes that have
// no colour in `made` get the project's.
void finish_model(Project& project, int number, Json made);

// server/workbench/requests.md has the keys.
Json list_models(const Project& project);
Json describe_model(const Project& project, int number);
// Names a model or a result, whose `record` is a file below the work folder.
// Errc::bad_input unless the name has up to 100 printable characters.
void store_name(Project& project, const std::filesystem::path& record, const std::string& name);

// Its results stay. Errors as model_folder().
void remove_model(Project& project, int number);

// The figures of each class in its verdict, with their intervals, as CSV.
std::string table_of_verdict(const Project& project, int number);

// Rows of texts, the header first, cut to `most` columns; null without the file.
Json rows_in(const std::filesystem::path& file, std::size_t most = SIZE_MAX);

}  // namespace frag::workbench
