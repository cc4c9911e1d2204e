// SPDX-License-Identifier: Apache-2.0
//
// RUN: the output of `fragtrain fit`. Every file is complete or absent.
//
//   weights.safetensors      the network after the last complete epoch, with its model card
//   best.safetensors         the network after the epoch with the best validation, if there was one
//   checkpoint.safetensors   the state that resuming needs (checkpoint.h)
//   run.json                 settings, dataset and results
//   history.csv              a row per epoch
//   events.out.tfevents...   the same for TensorBoard
//   fit.toml                 the settings, to repeat the run
//   module.pt                the file of a TorchScript module, if the model is one
//
// A cross-validation writes such a folder per fold: RUN/fold0, RUN/fold1, ... They share
// RUN/fit.toml, and RUN/folds.json holds their accuracies.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/base/json.h"
#include "libfrag/weights/safetensors.h"
#include "trainer/data/settings/module_file.h"
#include "trainer/fit/checkpoint.h"
#include "trainer/fit/history.h"
#include "trainer/model/classifier.h"

namespace frag::trainer {

inline constexpr char kRunFile[] = "run.json";
inline constexpr char kFoldsFile[] = "folds.json";
inline constexpr char kHistoryFile[] = "history.csv";

enum class Existing {
  refuse,     // throws Errc::usage if the folder is not empty
  overwrite,  // replaces the run with the first save; other files stay
  resume,     // continues the run, or starts it if it has no checkpoint yet
};

class RunFolder {
 public:
  // Creates nothing yet: a run that fails before its first save leaves no folder. Throws
  // Errc::usage if `path` is not a folder, is not empty though it should be, or is to be resumed
  // and holds something other than a run, or a run without a checkpoint.
  RunFolder(std::filesystem::path path, Existing existing);

  // Where to resume; nullopt for a new run. Errors as read_checkpoint.
  std::optional<Checkpoint> checkpoint() const;

  // Call before the first save of a new run: creates the folder and removes an earlier run's files.
  void begin(const std::optional<ModuleFile>& module) const;

  // Writes fit.toml; the folder must exist.
  void save_config(const std::string& config) const;

  // Saves the state between two steps.
  void save(const Checkpoint& checkpoint) const;

  // Saves the state after an epoch, the last line of the history. Writes the checkpoint last, so
  // that a process killed in between repeats the epoch.
  void save_epoch(const Checkpoint& checkpoint, const std::string& weights, const Json& run,
                  Watch watch) const;

  std::filesystem::path weights_path() const;
  std::filesystem::path best_path() const;
  std::filesystem::path checkpoint_path() const;

 private:
  std::filesystem::path path_;
  Existing existing_;
};

// Removes the files of the run or the cross-validation in that folder; other files stay.
void remove_run(const std::filesystem::path& run);

// Throws Errc::usage if the folder, in which a cross-validation is to resume, holds another run.
void check_holds_no_single_run(const std::filesystem::path& run);

// True if `place` is the folder `run` or that of one of its folds, or a file that a run writes
// there.
bool is_part_of_run(const std::filesystem::path& place, const std::filesystem::path& run);

// The weights of a RUN or of a weights file; `path` as the user wrote it.
rounds::WeightsFile load_weights(const std::filesystem::path& path);

// The classifier in a RUN or a weights file, with its module.
Classifier open_classifier(const std::filesystem::path& path);

// The module.pt in a RUN or next to a weights file; nullopt if there is none.
std::optional<ModuleFile> load_module(const std::filesystem::path& path);

// The module of a weights file is stored next to it as module.pt, where load_module finds it.
// check_module_beside throws Errc::usage if another module is already there.
void check_module_beside(const std::filesystem::path& weights, const ModuleFile& module);
void save_module_beside(const std::filesystem::path& weights, const ModuleFile& module);

}  // namespace frag::trainer
