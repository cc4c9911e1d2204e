// SPDX-License-Identifier: Apache-2.0
//
// The outcome of a run in a sweep: DIR/bag/run-....json.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/fit/history.h"

namespace frag::trainer {

// The quality of a run. For one training: at its best epoch. For a cross-validation: the mean over
// folds after their last epochs, as in folds.json.
struct SweepResult {
  double val_accuracy = 0;
  double val_loss = 0;
  double deviation = -1;        // of the watched measure between folds; below 0: no folds
  std::int64_t best_epoch = 0;  // from 1; 0 with folds
  std::int64_t epochs = 0;      // epochs trained; with folds, the largest number
  double images_per_second = 0;
  double seconds = 0;  // all epochs of all folds
  double joules = -1;  // the same; below 0: not measured

  // Only without folds: the score_of() each epoch, and whether a hurdle has ended the run.
  std::vector<double> scores = {};
  bool stopped = false;
  bool operator==(const SweepResult&) const = default;
};

// `histories`: the result of fit_all(), with every epoch validated.
SweepResult result_of(const std::vector<History>& histories, Watch watch);

// Whether `a` ranks before `b` by the watched measure; equal accuracies rank by loss. Efficiency is
// accuracy per joule, or accuracy if a run has no joules.
bool better(const SweepResult& a, const SweepResult& b, Watch watch);

struct SweepRecord {
  Json settings;        // the varying settings, an object
  std::string failure;  // why there is no result; empty if there is one
  double ended = 0;     // seconds since 1970
  SweepResult result;

  bool failed() const { return !failure.empty(); }
  bool operator==(const SweepRecord&) const = default;
};

// Numbers parse back bit for bit.
Json to_json(const SweepResult& result);
Json to_json(const SweepRecord& record);

// Throws Errc::bad_input that names `what`.
SweepRecord sweep_record_from_json(const Json& json, const std::string& what);

}  // namespace frag::trainer
