// SPDX-License-Identifier: Apache-2.0
//
// The parts of a training step that depend on the task: how labels become the network's targets,
// and the loss. Only for files that may include LibTorch.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>
#include <memory>

#include "trainer/data/batch.h"
#include "trainer/nn/training/mixing.h"

namespace frag::trainer {

class Loss {
 public:
  explicit Loss(TrainSettings settings) : settings_(std::move(settings)) {}
  virtual ~Loss() = default;
  Loss(const Loss&) = delete;
  Loss& operator=(const Loss&) = delete;

  virtual at::Tensor targets_of(const Batch& batch) const = 0;
  // The target value that the loss ignores (PyTorch's ignore_index).
  virtual std::int64_t no_label() const = 0;
  // Applies mixup or cutmix to a batch, as the settings ask. It may change `targets` too.
  virtual Mixture mix(const at::Tensor& pixels, at::Tensor& targets, std::uint64_t seed) const = 0;
  // The loss of a batch, as a scalar. The classes are the second dimension of `logits`.
  virtual at::Tensor of(const at::Tensor& logits, const at::Tensor& targets) const = 0;
  // The number of correctly classified fragments; for masks, pixel accuracy times the batch size.
  virtual double right(const at::Tensor& logits, const at::Tensor& targets) const = 0;

  at::Tensor class_weights{};  // undefined: all equal
  at::Tensor shifts{};         // added to the logits, by class; undefined: none
  bool sums = false;           // sum instead of mean, because ranks share the batch

 protected:
  const TrainSettings& settings() const { return settings_; }
  at::Tensor entropy(const at::Tensor& logits, const at::Tensor& targets, bool as_sum) const;

 private:
  const TrainSettings settings_;
};

// The loss for the card's target. Errc::usage for a setting that this loss would ignore.
std::unique_ptr<Loss> loss_for(const ModelCard& card, const TrainSettings& settings);

}  // namespace frag::trainer
