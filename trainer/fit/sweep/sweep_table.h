// SPDX-License-Identifier: Apache-2.0
//
// The ranked runs of a sweep: for a terminal, as CSV, as JSON. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "trainer/fit/sweep/sweep_plan.h"
#include "trainer/fit/sweep/sweep_record.h"

namespace frag::trainer {

struct SweepRow {
  std::string run;                    // folder name
  SweptSettings settings;             // the same keys in all rows
  std::optional<SweepRecord> record;  // absent: not finished
  // Multiply-adds for one fragment, in all rows of an evolution; the tables then show its front.
  std::optional<std::int64_t> operations = {};
};

// "finished", "stopped", "failed" or "open"
const char* status_of(const SweepRow& row);

// The index of the row at each rank: first the rows with a result, from the best on, then stopped
// and failed ones, then the rest; among equals the first.
std::vector<std::size_t> ranked(const std::vector<SweepRow>& rows, Watch watch);

// The finished rows than which none is both better and at most as costly, from the best on.
std::vector<std::size_t> front_of(const std::vector<SweepRow>& rows, Watch watch);

// A row for each result, in a table of at most 80 columns; then the failures with their reasons.
std::string sweep_text(const std::vector<SweepRow>& rows, Watch watch);

// rank, run, status, the settings by key, val_accuracy, val_loss, deviation, best_epoch,
// trained_epochs, images_per_second, seconds, reason; cells that do not apply are empty.
std::string sweep_csv(const std::vector<SweepRow>& rows, Watch watch);

// docs/trainers/sweeps.md describes the keys.
Json sweep_json(const std::vector<SweepRow>& rows, Watch watch);

}  // namespace frag::trainer
