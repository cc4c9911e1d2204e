// SPDX-License-Identifier: Apache-2.0
//
// The files in the output folder of `fragtrain auto`. preparing_types.h names dataset and recipe.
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

// The folder of the second stage, and the files in it besides the job's dataset.
inline constexpr const char* kModelTraining = "auto-training";
inline constexpr const char* kTrainingJob = "job.toml";
inline constexpr const char* kTrainingProgress = "progress";
inline constexpr const char* kTrainingFirstStage = "first-stage.safetensors";  // only to resume
inline constexpr const char* kTrainingTested = "tested.safetensors";  // a U-Net as it was tested
inline constexpr const char* kTrainingTestedRecord = "tested.json";
inline constexpr const char* kTrainingTestedKey = "tested.key";   // only to resume
inline constexpr const char* kTrainingGridJob = "grid-job.json";  // the latest job on a grid
inline constexpr const char* kTrainingFolds = "folds";  // the networks that only serve the test
// The folder that holds the results of the last run until those of the next one are complete.
inline constexpr const char* kModelPrevious = "previous";

// Throws Errc::usage if `model` is a file, holds a training run or files of the same names from
// elsewhere, or holds a finished classifier that the request does not allow to replace.
void check_model_folder(const std::filesystem::path& model, const DataRequest& request);

// Marks `model` as a folder of `auto`. Unless the run resumes, moves old results to kModelPrevious.
void begin_model(const std::filesystem::path& model, const DataRequest& request);
// Deletes the results of the previous run, which begin_model() has moved aside.
void end_model(const std::filesystem::path& model);

// Records `key`, so that until end_training() a request with that key resumes and needs no force.
void begin_training(const std::filesystem::path& model, const std::string& key);
// Deletes the files that only served to resume; unless `has_trained`, all of kModelTraining.
void end_training(const std::filesystem::path& model, const std::filesystem::path& dataset,
                  bool has_trained);

}  // namespace frag::trainer
