// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/prepare/model_folder.h"

#include <array>
#include <string>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "trainer/fit/run_folder.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr const char* kTrainingCommand = "command.sha256";

constexpr std::array kModelResults{kModelWeights, kModelRecord, kModelHeldOut, kModelReport,
                                   kModelMap,     kModelCurves, kModelSheet};

bool is_from_auto(const fs::path& model) {
  const fs::path recipe = model / kModelRecipe;
  return fs::is_regular_file(recipe) && read_file(recipe).starts_with(kRecipeTitle);
}

// Up to 0.7.0, the key of a stopped training was this digest of its typed command.
std::string key_of_0_7_0(const std::string& command) {
  std::vector<std::string> words = split_text(command, ' ');
  if (words.front() == "frag") words.front() = "fragtrain";
  for (const char* option : {"--verbose", "--force"}) std::erase(words, option);
  return sha256_hex(join(words, " "));
}

bool continues(const fs::path& model, const DataRequest& request) {
  const fs::path file = model / kModelTraining / kTrainingCommand;
  if (!fs::exists(file)) return false;
  const std::string key = read_file(file);
  return key == request.key || key == key_of_0_7_0(request.command);
}

void forget_progress(const fs::path& training) {
  for (const char* name : {kTrainingCommand, kTrainingFirstStage, kTrainingTestedKey})
    fs::remove(training / name);
  for (const char* name : {kTrainingProgress, kTrainingFolds}) remove_tree(training / name);
}

}  // namespace

void check_model_folder(const fs::path& model, const DataRequest& request) {
  const auto refuse = [&](const std::string& problem) {
    throw Error(Errc::usage, model.string() + " " + problem);
  };
  if (!fs::exists(model)) return;
  if (!fs::is_directory(model)) refuse("is a file; give <output> a new folder"_spelled);
  if (fs::exists(model / kRunFile))
    refuse("holds a training run; give <output> a new folder"_spelled);
  if (is_from_auto(model)) {
    if (fs::exists(model / kModelWeights) && !request.force && !continues(model, request))
      refuse(
          "holds a classifier; give <output> a new folder, or add <force> to replace it"_spelled);
    return;
  }
  std::vector<std::string> names{kModelRecipe, kModelPrevious, kModelTraining};
  names.insert(names.end(), kModelResults.begin(), kModelResults.end());
  std::error_code absent;
  if (!fs::equivalent(model / kModelDataset, request.places.at(0), absent))
    names.insert(names.end(), {kModelDataset, kModelGroups});
  for (const std::string& name : names) {
    if (fs::exists(model / name))
      refuse("has a " + name + " that auto would replace; give <output> a new folder"_spelled);
  }
}

void begin_model(const fs::path& model, const DataRequest& request) {
  if (!is_from_auto(model))
    write_file_atomic(model / kModelRecipe, std::string(kRecipeTitle) + "\n");
  const bool has_weights = fs::exists(model / kModelWeights);
  if (!has_weights) fs::remove(model / kModelCurves);  // of a run that was stopped
  if (continues(model, request)) return;
  // Any other setting may change the training, so nothing of an earlier one goes on.
  forget_progress(model / kModelTraining);
  fs::remove(model / kModelTraining / kTrainingJob);
  if (!has_weights) return;
  make_folders(model / kModelPrevious);
  for (const char* name : kModelResults) {
    if (fs::exists(model / name)) rename_durable(model / name, model / kModelPrevious / name);
  }
}

void begin_training(const fs::path& model, const std::string& key) {
  make_folders(model / kModelTraining);
  write_file_atomic(model / kModelTraining / kTrainingCommand, key);
}

void end_training(const fs::path& model, const fs::path& dataset, bool has_trained) {
  const fs::path folder = model / kModelTraining;
  if (!fs::exists(folder)) return;
  forget_progress(folder);
  if (has_trained) return;
  const bool has_copy = fs::exists(folder / kFolderOfCopy);
  remove_tree(folder);
  if (has_copy) forget_copy(dataset, {folder / kFolderOfCopy});
}

void end_model(const fs::path& model) {
  std::error_code stays;  // such as a folder with other files in it
  for (const char* name : kModelResults) fs::remove(model / kModelPrevious / name, stays);
  fs::remove(model / kModelPrevious, stays);
}

}  // namespace frag::trainer
