// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/training/training.h"

#include <ATen/Context.h>
#include <ATen/Functions.h>
#include <c10/core/GradMode.h>
#include <torch/types.h>
// After torch/types.h, which it needs but does not include.
#include <torch/nn/utils/clip_grad.h>

#include <chrono>
#include <cmath>
#include <optional>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/settings/train_keys.h"
#include "trainer/data/settings/class_weights.h"
#include "trainer/data/settings/schedule.h"
#include "trainer/nn/compute_impl.h"
#include "trainer/nn/models/adapters.h"
#include "trainer/nn/models/layers.h"
#include "trainer/nn/network_impl.h"
#include "trainer/nn/training/joint_training.h"
#include "trainer/nn/training/loss.h"
#include "trainer/nn/training/mixing.h"
#include "trainer/nn/training/optimiser.h"
#include "trainer/nn/training/tuning.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kNamedFragments = 5;  // fragments of a batch named in a message

[[noreturn]] void refuse_loss(const Batch& batch, const TrainPosition& position) {
  std::string fragments;
  const std::size_t named = std::min(kNamedFragments, batch.size());
  for (std::size_t i = 0; i < named; ++i) {
    fragments += (i == 0 ? "" : ", ") + std::to_string(batch.ids[i]);
  }
  if (batch.size() > named) fragments += " and " + std::to_string(batch.size() - named) + " more";
  throw LossNotFinite("the loss is not finite in epoch " + std::to_string(position.epoch + 1) +
                      ", batch " + std::to_string(position.step + 1) + " (fragments " + fragments +
                      "); try a lower learning rate");
}

}  // namespace

struct Training::Impl {
  Network::Impl& network;
  const TrainSettings settings;
  const Precision precision = precision_for(settings.precision, network.card.model);
  const Tuning tuning;
  Optimiser optimiser;
  TrainPosition position;
  std::vector<double> weights_of_classes;  // empty: all equal
  const std::unique_ptr<Loss> task_loss = loss_for(network.card, settings);
  std::vector<at::Tensor> centres;     // per parameter, for the proximal term; otherwise empty
  std::optional<JointTraining> joint;  // with the other ranks of this process's group
  bool has_packed = false;

  Impl(Network::Impl& network_in, const TrainSettings& settings_in)
      : network(network_in),
        settings(settings_in),
        tuning(*network.model, network.card, settings),
        optimiser(*network.model, settings, tuning.rates()) {
    check_class_weights(settings, network.card.classes);
    if (Group* group = Group::current()) join(*group);
    if (settings.proximal <= 0) return;
    for (const at::Tensor& parameter : network.model->parameters()) {
      centres.push_back(parameter.detach().clone());
    }
  }

  ~Impl() {
    if (has_packed) models::pack_for_tuning(*network.model, std::nullopt);
  }

  void pack_fixed_weights() {
    if (settings.adapters == 0 || !network.device.is_cpu() || std::exchange(has_packed, true))
      return;
    models::pack_for_tuning(*network.model,
                            precision == Precision::mixed ? at::kBFloat16 : at::kFloat);
  }

  void join(Group& group) {
    if (settings.mixup > 0 || settings.cutmix > 0)
      throw Error(Errc::usage,
                  "mixup and cutmix need all fragments of a batch, but each rank has only its "
                  "share; leave them out");
    joint.emplace(group);
    task_loss->sums = true;
  }

  // The gradient of the proximal term: mu (W - W0).
  void add_pull() const {
    const c10::NoGradGuard no_grad;
    const std::vector<at::Tensor> parameters = network.model->parameters();
    for (std::size_t i = 0; i < centres.size(); ++i) {
      at::Tensor gradient = parameters[i].grad();
      if (gradient.defined()) gradient.add_(parameters[i] - centres[i], settings.proximal);
    }
  }

  struct Step {
    double loss = 0;  // mean over the batch
    double correct = 0;
  };

  at::Tensor loss_of(const at::Tensor& logits, const at::Tensor& targets) const {
    const auto term_of = [&](const at::Tensor& some) {
      const at::Tensor loss = task_loss->of(some, targets);
      return joint ? joint->term_of(loss) : loss;
    };
    const at::Tensor loss = term_of(logits);
    const at::Tensor auxiliary = network.model->auxiliary_logits();
    if (!auxiliary.defined()) return loss;
    return loss + models::kAuxiliaryWeight * term_of(auxiliary.to(at::kFloat));
  }

  at::Tensor forward(const at::Tensor& pixels) const {
    const MixedPrecision mixed(precision == Precision::mixed, network.device);
    return network.model->forward(pixels).to(at::kFloat);
  }

  Step step_on(const Batch& batch, std::uint64_t seed, double learning_rate,
               std::int64_t fragments) {
    const at::Tensor pixels = network.tensor_of(batch);
    at::Tensor targets = task_loss->targets_of(batch).to(network.device);
    const Mixture input = task_loss->mix(pixels, targets, seed);
    return step(input, targets, learning_rate, fragments);
  }

  // `fragments`: those of all ranks.
  Step step(const Mixture& input, const at::Tensor& targets, double learning_rate,
            std::int64_t fragments) {
    network.unpack();
    pack_fixed_weights();
    optimiser.clear_gradients();
    const at::Tensor logits = forward(input.pixels);
    at::Tensor loss = loss_of(logits, targets);
    if (input.share < 1)
      loss = input.share * loss + (1 - input.share) * loss_of(logits, targets.flip(0));
    Step done{.loss = loss.item<double>(), .correct = task_loss->right(logits.detach(), targets)};
    if (joint) joint->add_up(done.loss, done.correct);
    if (!std::isfinite(done.loss)) return done;
    if (joint) {
      joint->backward(*network.model, [&] { loss.backward(); });
    } else {
      loss.backward();
    }
    add_pull();
    if (settings.clip > 0) {
      torch::nn::utils::clip_grad_norm_(network.model->parameters(), settings.clip);
    }
    optimiser.step(learning_rate,
                   static_cast<double>(fragments) / static_cast<double>(settings.batch));
    return done;
  }

  // A rank without fragments must still join every sum. Some of LibTorch's layers fail on empty
  // tensors, so it computes one row that does not count.
  Step step_without_fragments(double learning_rate, std::int64_t fragments) {
    const ModelCard& card = network.card;
    const at::Tensor pixels = at::zeros({1, card.channels, card.input, card.input}, network.device);
    return step({.pixels = pixels}, at::tensor(task_loss->no_label()).to(network.device),
                learning_rate, fragments);
  }

  void set_classes(const EpochOutline& outline) {
    const auto tensor = [this](const std::vector<double>& of_classes) {
      return of_classes.empty() ? at::Tensor()
                                : at::tensor(of_classes, at::kFloat).to(network.device);
    };
    weights_of_classes = class_weights_of(settings, outline.class_counts);
    task_loss->class_weights = tensor(weights_of_classes);
    task_loss->shifts = tensor(logit_shifts(settings.logit_adjustment, outline.class_counts));
  }

  // The number of fragments in the batch, of all ranks.
  std::int64_t size_of(const Batch& batch, std::uint64_t positions) {
    if (!joint) return static_cast<std::int64_t>(batch.size());
    const std::int64_t begin = position.step * settings.batch;
    const std::int64_t left = static_cast<std::int64_t>(positions) - begin;
    return joint->begin(batch, weights_of_classes, std::min(left, settings.batch));
  }

  // Counts the step in `position`; a batch without fragments is skipped. Returns its number of
  // fragments.
  std::int64_t train_on(const Batch& batch, double rate, std::uint64_t positions) {
    const std::int64_t count = size_of(batch, positions);
    if (count > 0) {
      std::optional<models::WithJointBatch> layers;
      if (joint) layers.emplace(joint->batch());
      const std::uint64_t seed = seed_of_step(settings, position.epoch, position.step);
      at::manual_seed(seed);
      const auto usual = std::min(settings.batch, static_cast<std::int64_t>(positions));
      models::set_share_of_batch(*network.model,
                                 static_cast<double>(count) / static_cast<double>(usual));
      const Step done = batch.size() == 0 ? step_without_fragments(rate, count)
                                          : step_on(batch, seed, rate, count);
      if (!std::isfinite(done.loss)) refuse_loss(batch, position);
      position.fragments += count;
      position.loss += done.loss * static_cast<double>(count);
      position.correct += done.correct;
    }
    ++position.step;
    return count;
  }
};

Training::Training(Network& network, const TrainSettings& settings)
    : impl_(std::make_unique<Impl>(*network.impl_, settings)) {}

Training::~Training() = default;

EpochResult Training::epoch(BatchFeed& feed, std::int64_t epoch, const AfterBatch& after_batch) {
  using Clock = std::chrono::steady_clock;
  TrainPosition& position = impl_->position;
  if (position.epoch != epoch) position = {.epoch = epoch};
  const double seconds_before = position.seconds;
  const auto start = Clock::now();
  impl_->tuning.begin(*impl_->network.model);
  const EpochOutline outline = feed.begin(epoch, position.step);
  impl_->set_classes(outline);
  const auto rate_of = [&](std::int64_t step) {
    return learning_rate_of_step(impl_->settings, epoch, step, outline.positions);
  };
  while (const Batch* batch = feed.next()) {
    const double rate = rate_of(position.step);
    const std::int64_t count = impl_->train_on(*batch, rate, outline.positions);
    position.seconds = seconds_before + std::chrono::duration<double>(Clock::now() - start).count();
    if (after_batch) after_batch(count);
    if (!impl_->joint) throw_if_stopped();  // ranks stop together, before their next step
  }
  const auto trained = static_cast<double>(position.fragments);
  const EpochResult result{.loss = position.loss / trained,
                           .accuracy = position.correct / trained,
                           .learning_rate = rate_of(position.step - 1),
                           .seconds = position.seconds,
                           .images_per_second = trained / position.seconds,
                           .left_out = feed.left_out()};
  position = {.epoch = epoch + 1};
  return result;
}

EpochResult Training::epoch(const FragmentSet& set, std::int64_t epoch,
                            const AfterBatch& after_batch) {
  const Network::Impl& network = impl_->network;
  SetFeed feed(set, network.normaliser, impl_->settings, network.card.classes.size());
  return this->epoch(feed, epoch, after_batch);
}

Training::Averaged::Averaged(Training& training) : training_(training) {
  training_.impl_->optimiser.swap_averages();
}

Training::Averaged::~Averaged() {
  training_.impl_->optimiser.swap_averages();
}

void Training::continue_averages(std::int64_t steps) {
  impl_->optimiser.continue_averages(steps);
}

TrainPosition Training::position() const {
  return impl_->position;
}

rounds::ModelWeights Training::optimiser_numbers() const {
  return impl_->optimiser.state();
}

void Training::fill_optimiser(
    const std::function<const std::vector<float>*(const rounds::TensorInfo&)>& floats_for) {
  impl_->optimiser.fill(floats_for);
}

void Training::restore(const TrainPosition& position, const rounds::ModelWeights& optimiser,
                       const std::string& what) {
  impl_->optimiser.restore(optimiser, what);
  impl_->position = position;
}

}  // namespace frag::trainer
