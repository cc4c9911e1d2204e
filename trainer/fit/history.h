// SPDX-License-Identifier: Apache-2.0
//
// The results of a training, epoch by epoch; which epoch was best, and when to stop. Pure
// functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/formats/event_file.h"
#include "libfrag/base/json.h"

namespace frag::trainer {

// A row of history.csv.
struct HistoryLine {
  std::int64_t epoch = 0;  // from 1
  double loss = 0;         // during training
  double train_accuracy = 0;
  double val_loss = -1;      // below 0: not measured, an empty cell
  double val_accuracy = -1;  // the same
  double learning_rate = 0;  // at the epoch's last step
  double images_per_second = 0;
  double seconds = 0;
  std::int64_t left_out = 0;  // damaged fragments
  double joules = -1;         // see EnergyMeter; below 0: not measured
  double ended = 0;           // seconds since 1970; not in the CSV

  bool operator==(const HistoryLine&) const = default;
};

using History = std::vector<HistoryLine>;

// The column joules is there if it was measured.
std::string history_csv(const History& history);

// One event per epoch with the values loss/train, loss/validation, accuracy/train,
// accuracy/validation, learning_rate and images_per_second; the step is the epoch, from 1.
std::vector<ScalarEvent> history_events(const History& history);

// All fields, with numbers that parse back bit for bit.
Json to_json(const HistoryLine& line);
HistoryLine history_line_from_json(const Json& json, const std::string& what);

// Of all epochs; nullopt if one was not measured.
std::optional<double> joules_of(const History& history);

enum class Watch {
  accuracy,    // higher is better; ties: the lower loss
  loss,        // lower is better
  efficiency,  // accuracy; sweeps rank by accuracy per joule
  nothing,     // the last epoch counts as the best
};
inline constexpr const char* kWatchNames[] = {"accuracy", "loss", "efficiency"};

// The watched result of a validated epoch; higher is better.
inline double score_of(const HistoryLine& line, Watch watch) {
  return watch == Watch::loss ? -line.val_loss : line.val_accuracy;
}

// The index of the best validation, the first among equals; nullopt if nothing was measured.
std::optional<std::size_t> best_of(const History& history, Watch watch);

// Why to stop after this history: `patience` epochs passed without a better validation (0: no
// limit). Empty if there is no reason.
std::string reason_to_stop(const History& history, Watch watch, std::int64_t patience);

}  // namespace frag::trainer
