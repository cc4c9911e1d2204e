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
  Workload work;  // of those sources
  Unit unit = Unit::image;
  double seconds = 0;
  std::uint64_t seed = 1;
  EncoderRequest encoder;
  AskedViews asked;
  std::span<const std::uint32_t> image_groups{};  // as in PreparedData
  bool natural_frequencies = false;
  // Both or none: the grid that computes the features, and what it has of the dataset.
  Grid* grid = nullptr;
  const GridData* on_grid = nullptr;
  std::optional<TuningOffer> tuning{};
  ItemRows trial_rows{};  // whose labels may decide on that
};

// Those in which learn_with_encoder() measures.
std::vector<std::uint32_t> folds_of_heads(const Items& items, std::uint64_t seed);

// Tells the plan as choices, and computes no feature.
void tell_plan(const Encoder& encoder, const EncoderTask& task);

Learned learn_with_encoder(std::unique_ptr<Encoder> encoder, const EncoderTask& task);

}  // namespace frag::trainer
