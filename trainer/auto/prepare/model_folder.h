// SPDX-License-Identifier: Apache-2.0
//
// MODEL: the output of `fragtrain auto`. preparing_types.h names its dataset and recipe.
#pragma once

#include <filesystem>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

inline constexpr const char* kModelWeights = "weights.safetensors";  // written last
inline constexpr const char* kModelRecord = "auto.json";
inline constexpr const char* kModelHeldOut = "held-out.csv";
inline constexpr const char* kModelMap = "map.csv";
inline constexpr const char* kModelCurves = "curves.csv";  // only without an encoder
inline constexpr const char* kModelReport = "report.html";

// The folder of the second stage, and what it has besides the job's dataset.
inline constexpr const char* kModelTraining = "auto-training";
inline constexpr const char* kTrainingJob = "job.toml";
inline constexpr const char* kTrainingProgress = "progress";
inline constexpr const char* kTrainingFirstStage = "first-stage.safetensors";  // until it has ended
inline constexpr const char* kTrainingTested = "tested.safetensors";  // for a network of pixels
inline constexpr const char* kTrainingTestedRecord = "tested.json";
inline constexpr const char* kTrainingTestedKey = "tested.key";    // until it has ended
inline constexpr const char* kTrainingGridJobs = "grid-jobs.txt";  // their names, until it ends
inline constexpr const char* kTrainingFolds = "folds";  // the networks that only serve the test
// Holds the results of the last run until those of the next one are complete.
inline constexpr const char* kModelPrevious = "previous";

// Throws Errc::usage if `model` is a file, holds a training run or files of the same names from
// elsewhere, or holds a finished classifier that the request does not allow to replace.
void check_model_folder(const std::filesystem::path& model, const DataRequest& request);

// Marks the folder as ours, and moves earlier results aside: they would not fit the new dataset.
void begin_model(const std::filesystem::path& model, const DataRequest& request);
// Removes those.
void end_model(const std::filesystem::path& model);

// Until end_training(), a request with this key leaves the classifier in place, and needs no force.
void begin_training(const std::filesystem::path& model, const std::string& key);
// Removes what only served to resume or, if nothing was trained, the whole folder of the training.
void end_training(const std::filesystem::path& model, const std::filesystem::path& dataset,
                  bool has_trained);

}  // namespace frag::trainer
