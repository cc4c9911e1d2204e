// SPDX-License-Identifier: Apache-2.0
//
// Where a training gets its batches: from a set that it reuses each epoch, or from a loader.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "trainer/data/batch.h"
#include "trainer/data/settings/train_settings.h"

namespace frag::trainer {

// What is known about an epoch before its first fragment.
struct EpochOutline {
  std::uint64_t positions = 0;  // fragments, including damaged ones
  std::vector<std::uint64_t> class_counts;
};

// Fragments that are missing from an epoch.
struct LeftOut {
  std::uint64_t fragments = 0;
  std::vector<std::string> reasons;  // for the first few, each naming its fragment
};

// The loss of a step is NaN or infinite, so the network cannot be used. Errc::bad_input.
class LossNotFinite : public Error {
 public:
  explicit LossNotFinite(const std::string& message) : Error(Errc::bad_input, message) {}
};

class BatchFeed {
 public:
  virtual ~BatchFeed() = default;

  // Starts `epoch`, counted from 0, at its `step`-th batch.
  virtual EpochOutline begin(std::int64_t epoch, std::int64_t step) = 0;

  // The next batch of the epoch: the fragments at `batch` successive positions, without damaged
  // ones, so it may be empty. Valid until the next call. nullptr after the last batch.
  virtual const Batch* next() = 0;

  // For the epoch started last; complete once next() has returned nullptr.
  virtual LeftOut left_out() const { return {}; }
};

// The order of the fragments with these classes in an epoch, counted from 0, as TrainSpec::batches
// says.
std::vector<std::uint32_t> order_of_epoch(std::span<const std::uint32_t> labels,
                                          const TrainSettings& settings, std::int64_t epoch);

// The fragments of a set, reshuffled for each epoch, or as TrainSpec::batches says.
class SetFeed : public BatchFeed {
 public:
  // `set` and `normaliser` must outlive it. Throws Errc::usage for an augmentation that needs the
  // sources.
  SetFeed(const FragmentSet& set, const Normaliser& normaliser, const TrainSettings& settings,
          std::size_t classes);

  EpochOutline begin(std::int64_t epoch, std::int64_t step) override;
  const Batch* next() override;

 private:
  void add(std::size_t position);

  const FragmentSet& set_;
  const Normaliser& normaliser_;
  const TrainSettings settings_;
  const Augmentation augment_;
  const std::size_t classes_;
  std::int64_t epoch_ = 0;
  std::vector<std::uint32_t> order_;
  std::size_t next_ = 0;  // position
  Batch batch_;
};

}  // namespace frag::trainer
