// SPDX-License-Identifier: Apache-2.0
//
// Optimizers: six rules that turn gradients into a step, each with its own memory of earlier
// steps. We implement them because this memory goes into a checkpoint and must come back bit for
// bit, while LibTorch stores it under different keys in each version.
//
// The rules match PyTorch's torch.optim up to rounding, and muon its definition; a test compares
// them. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "trainer/data/settings/train_settings.h"
#include "trainer/nn/models/model.h"
#include "trainer/nn/named_tensors.h"

namespace frag::trainer {

class Optimiser {
 public:
  // Uses optimizer, batch, momentum, weight_decay and ema from the settings. Shares the model's
  // parameters. `rates` holds the share of the learning rate that a parameter takes, if it is
  // not 1.
  Optimiser(const models::Model& model, const TrainSettings& settings,
            const std::map<std::string, double>& rates = {});

  // Call before every backward pass.
  void clear_gradients();

  // Updates every parameter that has a gradient. May change the gradients. For muon, a batch counts
  // by the share that it has of a full one: its step would otherwise be as long, and mostly noise.
  void step(double learning_rate, double share_of_batch = 1);

  // The moving averages have already followed this many steps, whatever the memory has counted.
  void continue_averages(std::int64_t steps);

  // Exchanges the parameters with their moving averages, if there are any.
  void swap_averages();

  // The memory as tensors: "momentum.NAME" (sgd, nesterov, muon), "mean.NAME" and
  // "square.NAME" (adam, adamw), "square.NAME" (adagrad), "average.NAME" (ema), and "steps", the
  // number of steps per parameter.
  rounds::ModelWeights state() const;

  // Throws Errc::bad_input that begins with `what` if it is for another model or optimizer.
  void restore(const rounds::ModelWeights& state, const std::string& what);

  // As Training::fill_optimiser().
  void fill(const std::function<const std::vector<float>*(const rounds::TensorInfo&)>& floats_for);

 private:
  struct Slot {
    std::string name;
    at::Tensor parameter;
    double rate = 1;    // share of the learning rate
    at::Tensor first;   // momentum or mean; undefined if unused
    at::Tensor second;  // square
    at::Tensor average;
    std::int64_t steps = 0;
    std::int64_t uncounted = 0;  // steps of the average, less `steps`
    bool in_head = false;
  };

  std::vector<NamedTensor> tensors(const at::Tensor& steps) const;
  void move(Slot& slot, double learning_rate) const;
  void move_by_momentum(Slot& slot, const at::Tensor& gradient, double learning_rate) const;
  void move_by_muon(Slot& slot, double learning_rate, double share_of_batch) const;

  OptimiserKind kind_;
  double momentum_;
  double weight_decay_;
  double ema_;
  models::MuonRates muon_;
  bool keeps_statistics_;
  std::vector<Slot> slots_;
};

}  // namespace frag::trainer
