// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/training/optimiser.h"
#include "trainer/nn/models/adapters.h"
#include "trainer/nn/training/muon.h"

#include <ATen/Functions.h>
#include <c10/core/GradMode.h>

#include <algorithm>
#include <cmath>

namespace frag::trainer {
namespace {

constexpr double kMeanDecay = 0.9;
constexpr double kSquareDecay = 0.999;
constexpr double kAdamEpsilon = 1e-8;
constexpr double kAdagradEpsilon = 1e-10;
constexpr double kMuonVectorMomentum = 0.85;

// Zeros with `tensor`'s memory layout: equal numbers in another order may round differently.
at::Tensor zeros_beside(const at::Tensor& tensor) {
  return at::zeros_like(tensor, at::MemoryFormat::Preserve);
}

// One step of Adam with bias correction; `steps` includes this step.
void move_by_moments(at::Tensor& parameter, at::Tensor& mean, at::Tensor& square,
                     const at::Tensor& gradient, std::int64_t steps, double learning_rate) {
  const double count = static_cast<double>(steps);
  const double mean_share = 1.0 - std::pow(kMeanDecay, count);
  const double square_share = 1.0 - std::pow(kSquareDecay, count);
  mean.mul_(kMeanDecay).add_(gradient, 1.0 - kMeanDecay);
  square.mul_(kSquareDecay).addcmul_(gradient, gradient, 1.0 - kSquareDecay);
  const at::Tensor scale = square.sqrt().div_(std::sqrt(square_share)).add_(kAdamEpsilon);
  parameter.addcdiv_(mean, scale, -learning_rate / mean_share);
}

}  // namespace

Optimiser::Optimiser(const models::Model& model, const TrainSettings& settings,
                     const std::map<std::string, double>& rates)
    : kind_(settings.optimizer),
      momentum_(settings.momentum),
      weight_decay_(settings.weight_decay),
      ema_(settings.ema),
      muon_(model.muon_rates(settings.batch)),
      keeps_statistics_(settings.keep_statistics) {
  const c10::NoGradGuard no_grad;
  const bool adam = kind_ == OptimiserKind::adam || kind_ == OptimiserKind::adamw;
  const bool plain = kind_ == OptimiserKind::sgd || kind_ == OptimiserKind::nesterov;
  const bool muon = kind_ == OptimiserKind::muon;
  const std::set<std::string> head = models::head_parameters(model);
  const std::set<std::string> fixed = models::fixed_parameters(model);
  for (const auto& item : model.named_parameters()) {
    if (fixed.contains(item.key())) continue;
    const auto rate = rates.find(item.key());
    Slot slot{.name = item.key(),
              .parameter = item.value(),
              .rate = rate == rates.end() ? 1.0 : rate->second,
              .first = {},
              .second = {},
              .average = {},
              .in_head = head.contains(item.key())};
    if (ema_ > 0) slot.average = slot.parameter.detach().clone();
    if (adam || muon || (plain && momentum_ > 0)) slot.first = zeros_beside(slot.parameter);
    if (adam || kind_ == OptimiserKind::adagrad) slot.second = zeros_beside(slot.parameter);
    slots_.push_back(std::move(slot));
  }
}

void Optimiser::clear_gradients() {
  for (Slot& slot : slots_) slot.parameter.mutable_grad().reset();
}

void Optimiser::step(double learning_rate, double share_of_batch) {
  const c10::NoGradGuard no_grad;
  for (Slot& slot : slots_) {
    if (!slot.parameter.grad().defined()) continue;
    ++slot.steps;
    if (kind_ == OptimiserKind::muon) {
      move_by_muon(slot, learning_rate * slot.rate, share_of_batch);
    } else {
      move(slot, learning_rate * slot.rate);
    }
    if (ema_ == 0) continue;
    // As in TensorFlow, so that a short training does not remember its random start.
    const auto steps = static_cast<double>(slot.steps + slot.uncounted);
    slot.average.lerp_(slot.parameter, 1 - std::min(ema_, (1 + steps) / (10 + steps)));
  }
}

void Optimiser::continue_averages(std::int64_t steps) {
  for (Slot& slot : slots_) slot.uncounted = steps - slot.steps;
}

void Optimiser::swap_averages() {
  if (ema_ == 0) return;
  const c10::NoGradGuard no_grad;
  for (Slot& slot : slots_) {
    const at::Tensor parameter = slot.parameter.clone();
    slot.parameter.copy_(slot.average);
    slot.average.copy_(parameter);
  }
}

void Optimiser::move(Slot& slot, double learning_rate) const {
  at::Tensor gradient = slot.parameter.grad();
  if (kind_ == OptimiserKind::adamw) {
    slot.parameter.mul_(1.0 - learning_rate * weight_decay_);
  } else if (weight_decay_ > 0) {
    gradient.add_(slot.parameter, weight_decay_);
  }
  switch (kind_) {
    case OptimiserKind::sgd:
    case OptimiserKind::nesterov:
      return move_by_momentum(slot, gradient, learning_rate);
    case OptimiserKind::adam:
    case OptimiserKind::adamw:
      return move_by_moments(slot.parameter, slot.first, slot.second, gradient, slot.steps,
                             learning_rate);
    case OptimiserKind::adagrad:
      slot.second.addcmul_(gradient, gradient, 1.0);
      slot.parameter.addcdiv_(gradient, slot.second.sqrt().add_(kAdagradEpsilon), -learning_rate);
      return;
    case OptimiserKind::muon:
      return;  // see step()
  }
}

void Optimiser::move_by_muon(Slot& slot, double learning_rate, double share_of_batch) const {
  at::Tensor gradient = slot.parameter.grad();
  if (share_of_batch != 1) gradient.mul_(share_of_batch);
  const bool orthogonal = is_matrix(slot.parameter) && !slot.in_head;
  const double momentum = orthogonal ? momentum_ : kMuonVectorMomentum;
  at::add_out(slot.first, gradient, slot.first, momentum);
  gradient.add_(slot.first, momentum);
  if (weight_decay_ > 0 && !(orthogonal && muon_.fixed_norms))
    slot.parameter.mul_(std::exp(-learning_rate * weight_decay_ * muon_.decay * share_of_batch));
  if (orthogonal) {
    // Kept statistics would not follow filters that are scaled.
    move_orthogonally(slot.parameter, gradient, learning_rate,
                      muon_.fixed_norms && !keeps_statistics_);
  } else {
    slot.parameter.add_(gradient, -learning_rate * (slot.in_head ? muon_.head : muon_.vectors));
  }
}

void Optimiser::move_by_momentum(Slot& slot, const at::Tensor& gradient,
                                 double learning_rate) const {
  if (!slot.first.defined()) {
    slot.parameter.add_(gradient, -learning_rate);
    return;
  }
  slot.first.mul_(momentum_).add_(gradient);
  const bool ahead = kind_ == OptimiserKind::nesterov;
  slot.parameter.add_(ahead ? gradient.add(slot.first, momentum_) : slot.first, -learning_rate);
}

std::vector<NamedTensor> Optimiser::tensors(const at::Tensor& steps) const {
  const char* first =
      kind_ == OptimiserKind::adam || kind_ == OptimiserKind::adamw ? "mean." : "momentum.";
  std::vector<NamedTensor> all{named_tensor("steps", steps, rounds::TensorKind::counter)};
  for (const Slot& slot : slots_) {
    const auto add = [&](const std::string& name, const at::Tensor& tensor) {
      if (tensor.defined()) all.push_back(named_tensor(name, tensor, rounds::TensorKind::buffer));
    };
    add(first + slot.name, slot.first);
    add("square." + slot.name, slot.second);
    add("average." + slot.name, slot.average);
  }
  return all;
}

rounds::ModelWeights Optimiser::state() const {
  std::vector<std::int64_t> steps;
  for (const Slot& slot : slots_) steps.push_back(slot.steps);
  const auto count = static_cast<std::int64_t>(steps.size());
  return numbers_of(tensors(at::from_blob(steps.data(), {count}, at::kLong)), nullptr);
}

void Optimiser::restore(const rounds::ModelWeights& state, const std::string& what) {
  const at::Tensor steps = at::zeros({static_cast<std::int64_t>(slots_.size())}, at::kLong);
  load_tensors(tensors(steps), state, what);
  for (std::size_t i = 0; i < slots_.size(); ++i)
    slots_[i].steps = steps.data_ptr<std::int64_t>()[i];
}

void Optimiser::fill(
    const std::function<const std::vector<float>*(const rounds::TensorInfo&)>& floats_for) {
  for (const NamedTensor& named : tensors(at::zeros({std::ssize(slots_)}, at::kLong))) {
    const std::vector<float>* floats = floats_for(named.info);
    if (floats == nullptr) continue;
    if (named.info.kind != rounds::TensorKind::counter) {
      load_floats(named, *floats);
      continue;
    }
    for (std::size_t i = 0; i < slots_.size(); ++i)
      slots_[i].steps = static_cast<std::int64_t>(floats->at(i));
  }
}

}  // namespace frag::trainer
