// SPDX-License-Identifier: Apache-2.0
//
// The second stage of `fragtrain auto`: the encoder is fine-tuned on rotated fragments, locally or
// on a grid, and is blended with the heads if that is better on held-out groups.
#pragma once

#include <filesystem>
#include <optional>

#include "trainer/auto/images/learned.h"
#include "trainer/auto/images/tuning/held_out_split.h"
#include "trainer/auto/images/tuning/training_plan.h"
#include "trainer/auto/images/with_encoder.h"
#include "trainer/auto/task/task.h"

namespace frag::trainer {

struct TuningTask {
  const DatasetFolder& dataset;
  Items items;  // images, in the folds of the first stage
  HeldOutSplit held;
  TunedFragments fragments;
  std::filesystem::path folder;  // for the job file, its dataset and its progress
  std::uint64_t seed = 1;
  AskedViews asked;
  bool natural_frequencies = false;
  Grid* grid = nullptr;                // null: it trains here
  bool allows_mixed_precision = true;  // allows mixed precision (bfloat16)
};

class TuningStage final : public NetworkStage {
 public:
  // `key` identifies all inputs of the first stage. A stopped training with this key is resumed.
  TuningStage(TuningTask task, const Encoder& encoder, std::string key);

  // Seconds on two cores for the shortest fine-tuning that is worth beginning.
  double least_seconds() const { return least_training_seconds(budget_); }
  // What fine-tuning would need in a run of `minutes`. `has_time`: the user has stated the time.
  TuningOffer offer(bool has_time, double minutes) const;

  // The job's dataset, which has the images of all items. The first call writes it.
  const GridData& data();
  const Items& items() const { return task_.items; }
  // The items that are not held out.
  ItemRows training_rows() const;
  const std::string& key() const { return key_; }
  bool has_begun() { return has_job_begun(data(), key_, task_.folder); }

  // Sets the stage to train for about `seconds`. If the tuned network helps, compare() updates the
  // classifier and the held-out probabilities in `learned`, which must outlive the stage.
  void follow(Learned& learned, double seconds);
  void hold_out(const Train& train) override;
  void compare() override;

 private:
  bool uses_grid() const { return task_.grid != nullptr && !task_.grid->has_failed(); }
  void choose_colours(const Learned& learned);
  void tell_times(const rounds::JobSpec& job, std::int64_t input) const;
  std::vector<float> logits_of(Network& network, const ViewScale& scale) const;

  const TuningTask task_;
  const std::string key_;
  TrainingBudget budget_;
  std::optional<GridData> data_;
  Learned* learned_ = nullptr;
  double seconds_ = 0;
  std::optional<Network> tuned_;
};

}  // namespace frag::trainer
