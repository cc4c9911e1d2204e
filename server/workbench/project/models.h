// SPDX-License-Identifier: Apache-2.0
//
// The classifiers of a project, each in a folder of its own.
#pragma once

#include <filesystem>
#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kModels = "models";
inline constexpr const char* kTraining = "training";  // the output folder of `fragtrain auto`
inline constexpr const char* kMade = "made.json";     // what a model was made from; written last
inline constexpr const char* kModelFile = "weights.safetensors";
inline constexpr const char *kTrainedFacts = "auto.json", *kOpenedFacts = "report.json";
inline constexpr std::size_t kLongestModelName = 100;

// Returns a model's folder, relative to the work folder. HttpError 404 if there is no such model.
std::filesystem::path model_folder(const Project& project, int number);

// Reads the classes, views and verdict of the model in `folder`, from auto.json or report.json.
Json facts_of_model(const std::filesystem::path& folder);

// Completes the model `number`, whose folder has its weights and facts: writes `made` with the time
// and scores as made.json. Classes that have no colour in `made` get the project's.
void finish_model(Project& project, int number, Json made);

// Lists the made.json of each model, with its "number"; server/workbench/requests.md has the keys.
Json list_models(const Project& project);
// Returns a model's facts for the page, with the rows of its tables `held_out`, `map` and `curves`.
Json describe_model(const Project& project, int number);
// Sets the "name" in the JSON file `record` of a model or a result, relative to the work folder.
// Errc::bad_input unless the name has at most 100 printable characters.
void store_name(Project& project, const std::filesystem::path& record, const std::string& name);

// Deletes a model, but not its results. Errors as model_folder().
void remove_model(Project& project, int number);

// Returns a CSV table of a model's test scores per class, with their confidence intervals.
std::string table_of_verdict(const Project& project, int number);

// Reads a CSV file as rows of strings, the header first, cut to `most` columns; null if absent.
Json rows_in(const std::filesystem::path& file, std::size_t most = SIZE_MAX);

}  // namespace frag::workbench
