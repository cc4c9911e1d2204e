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
#include "trainer/auto/budget.h"
#include "trainer/auto/learned.h"
#include "trainer/encoders/embedding/encoder.h"
#include "trainer/grid/grid.h"

namespace frag::trainer {

// Unless the user has given time, tuning gets this share of that of the views which it replaces.
constexpr double kShareOfSpared = 0.75;

// The encoder can be tuned afterwards, if the first view makes enough mistakes.
struct TuningOffer {
  ItemRows rows;          // whose labels may decide that
  bool has_time = false;  // the user has given time, so it may also follow all views
  double minutes = 0;     // of the whole run, as the user states them
  // As in TimeShare; `worth_views` is its `least_spared` if the user has given time.
  double least = 0;
  std::optional<double> worth_views;
  double seconds = 0;  // that it is expected to take
};

struct EncoderTask {
  const DatasetFolder& dataset;
  ItemSources from;
  Workload work;  // of those sources
  Unit unit = Unit::image;
  double seconds = 0;
  std::uint64_t seed = 1;
  const EncoderRequest& encoder;
  AskedViews asked;
  std::span<const std::uint32_t> image_groups{};  // as in PreparedData
  bool natural_frequencies = false;
  // Both or none: the grid that computes the features, and what it has of the dataset.
  Grid* grid = nullptr;
  const GridData* on_grid = nullptr;
  std::optional<TuningOffer> tuning{};
};

// Those in which learn_with_encoder() measures.
std::vector<std::uint32_t> folds_of_heads(const Items& items, std::uint64_t seed);

Learned learn_with_encoder(std::unique_ptr<Encoder> encoder, const EncoderTask& task);

}  // namespace frag::trainer
