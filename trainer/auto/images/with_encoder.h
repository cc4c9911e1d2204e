// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain auto` does with an encoder: it embeds views, chooses heads and measures them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "libfrag/dataset/folder.h"
#include "trainer/auto/images/learned.h"
#include "trainer/auto/plan/plan.h"
#include "trainer/encoders/embedding/encoder.h"
#include "trainer/grid/grid.h"

namespace frag::trainer {

struct EncoderTask {
  const DatasetFolder& dataset;
  ItemSources from;
  Workload work;  // of the sources in `from`
  Unit unit = Unit::image;
  double seconds = 0;
  std::uint64_t seed = 1;
  EncoderRequest encoder;
  AskedViews asked;
  std::span<const std::uint32_t> image_groups{};  // per source: its group before any were detected
  bool natural_frequencies = false;
  // Both or neither: the grid that computes the features, and its copy of the dataset.
  Grid* grid = nullptr;
  const GridData* on_grid = nullptr;
  std::optional<TuningOffer> tuning{};
  ItemRows trial_rows{};  // the items whose labels may decide whether to fine-tune
};

// The fold of each item in the cross-validation of learn_with_encoder().
std::vector<std::uint32_t> folds_of_heads(const Items& items, std::uint64_t seed);

// For a dry run: logs the plan, and computes no feature.
void tell_plan(const Encoder& encoder, const EncoderTask& task);

Learned learn_with_encoder(std::unique_ptr<Encoder> encoder, const EncoderTask& task);

}  // namespace frag::trainer
