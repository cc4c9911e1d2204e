// SPDX-License-Identifier: Apache-2.0
//
// The settings of `fragtrain fit`, from its command line or from a file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/network/network.h"
#include "trainer/runs/history.h"
#include "trainer/runs/run_folder.h"
#include "trainer/settings/train_settings.h"

namespace frag::trainer {

// Fields without a default take the model's settings or follow from other fields.
struct FitConfig {
  std::vector<std::string> places = {};  // a dataset folder or mirrors
  std::string run = {};
  std::string from = {};  // weights to begin with (trainer/transfer/); empty: random ones
  std::optional<std::string> model = {};
  std::string split = "train";
  std::optional<std::int64_t> folds = {};  // instead of `split`
  std::int64_t epochs = 10;
  std::optional<std::uint64_t> count = {};  // fragments per epoch
  std::uint64_t seed = 1;
  std::optional<std::int64_t> input = {};  // pixels
  std::optional<std::int64_t> batch = {};
  std::string optimiser = "sgd";
  std::optional<double> learning_rate = {};
  std::optional<double> momentum = {};
  std::optional<double> weight_decay = {};
  std::string schedule = "cosine";
  std::optional<std::string> warmup = {};  // "5%" of all steps, or "2" epochs
  std::optional<double> step_every = {};   // epochs
  double step_factor = 0.1;
  double clip = 0;
  double label_smoothing = 0;
  double ema = 0;
  double mixup = 0;
  double cutmix = 0;
  std::string class_weights = "none";  // none, balanced, or a number for each class: "1,2,0.5"
  std::string augment = "turns";
  std::string freeze = "0";  // stages that keep their weights, or "backbone"
  double layer_decay = 1;
  std::int64_t patience = 0;  // epochs; 0: no limit
  std::string watch = "accuracy";
  std::int64_t checkpoint_every = 0;  // steps; 0: after epochs only
  std::string precision = "full";
  int threads = 0;
  std::string device = "auto";
  Existing existing = Existing::refuse;
  std::string command = {};  // the command that resumes the run
  bool quiet = false;        // nothing on standard output
};

// The complete settings: the model's defaults fill what the user did not set. Networks that begin
// with learned weights take a tenth of the learning rate and keep the statistics of their batch
// norms, because the weights expect them. Adam and AdamW use a
// tenth of the model's learning rate, at most 0.001, Adagrad at most 0.01; AdamW has a weight decay
// of 0.01.
// Throws Errc::usage for settings that contradict each other.
TrainSettings train_settings(const FitConfig& config, const ModelInfo& model,
                             const std::vector<std::string>& classes);

// Keys as on the command line; settings without effect are left out.
Json to_json(const TrainSettings& settings);

Watch watch_of(const FitConfig& config);

}  // namespace frag::trainer
