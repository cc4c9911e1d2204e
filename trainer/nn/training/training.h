// SPDX-License-Identifier: Apache-2.0
//
// Trains a network step by step, and saves what another process needs to resume.
//
// A Training belongs to one thread at a time. A step depends only on the settings, the fragments,
// the weights, the optimizer's memory and (seed, epoch, step). On the CPU with the same number of
// threads, a resumed training therefore ends with the same bits as an uninterrupted one.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "libfrag/base/error.h"
#include "trainer/data/batch_feed.h"
#include "trainer/data/settings/train_settings.h"
#include "trainer/nn/network.h"

namespace frag::trainer {

struct EpochResult {
  double loss = 0;      // mean over fragments during training, with smoothing and class weights
  double accuracy = 0;  // share right, during training
  double learning_rate = 0;  // at the last step
  double seconds = 0;
  double images_per_second = 0;
  LeftOut left_out;
};

// A point between two steps: progress, and totals of the current epoch.
struct TrainPosition {
  std::int64_t epoch = 0;      // completed epochs
  std::int64_t step = 0;       // completed steps of the current epoch
  std::int64_t fragments = 0;  // in these steps
  double loss = 0;             // sum over them
  double correct = 0;          // as Loss::right()
  double seconds = 0;
};

class Training {
 public:
  // Called after every step with its number of fragments; an exception from it ends the epoch
  // there.
  using AfterBatch = std::function<void(std::int64_t fragments)>;

  // `network` must outlive this object.
  Training(Network& network, const TrainSettings& settings);
  ~Training();

  // Trains on what `feed` delivers for `epoch`, counted from 0, or on the rest of it if position()
  // lies within it. LossNotFinite names the epoch, the batch and some of its fragments; errors from
  // the feed are thrown between two steps, and Errc::interrupted after a stop signal.
  EpochResult epoch(BatchFeed& feed, std::int64_t epoch, const AfterBatch& after_batch = {});

  // The same over a set, shuffled and augmented as the settings' seed and the epoch determine.
  EpochResult epoch(const FragmentSet& set, std::int64_t epoch, const AfterBatch& after_batch = {});

  // Valid within after_batch, too: the step just done is counted.
  TrainPosition position() const;

  // While one lives, the network has the moving averages of its weights, if the settings ask for
  // them.
  class Averaged {
   public:
    explicit Averaged(Training& training);
    ~Averaged();
    Averaged(const Averaged&) = delete;
    Averaged& operator=(const Averaged&) = delete;

   private:
    Training& training_;
  };

  // For a task of a job: the moving averages have already followed this many steps. Call it after
  // the optimizer has got its memory from earlier tasks.
  void continue_averages(std::int64_t steps);

  // The optimizer's memory: as numbers, and as a safetensors file.
  rounds::ModelWeights optimiser_numbers() const;
  std::string optimiser_state() const { return rounds::write_weights(optimiser_numbers()); }

  // Replaces each tensor of that memory for which `floats_for` returns numbers, even the counter of
  // steps. They must be as many as it has.
  void fill_optimiser(
      const std::function<const std::vector<float>*(const rounds::TensorInfo&)>& floats_for);

  // Resumes there. The network must have the weights of that moment; with a proximal term, load
  // them after creating this object, which takes its centre from the network. Throws
  // Errc::bad_input that begins with `what` if `optimiser` belongs to other settings or another
  // network.
  void restore(const TrainPosition& position, const rounds::ModelWeights& optimiser,
               const std::string& what);
  void restore(const TrainPosition& position, const rounds::WeightsFile& optimiser,
               const std::string& what) {
    restore(position, rounds::read_weights(optimiser), what);
  }

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag::trainer
