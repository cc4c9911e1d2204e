// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/sweep/sweep_table.h"

#include <algorithm>
#include <numeric>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/settings.h"

namespace frag::trainer {
namespace {

// Columns of the CSV after the settings; the JSON of a result has the same names.
constexpr const char* kResultColumns[] = {"val_accuracy", "val_loss",       "deviation",
                                          "best_epoch",   "trained_epochs", "images_per_second",
                                          "seconds",      "joules"};

enum class RunState { finished, stopped, failed, open };

RunState state_of(const SweepRow& row) {
  if (!row.record) return RunState::open;
  if (row.record->failed()) return RunState::failed;
  return row.record->result.stopped ? RunState::stopped : RunState::finished;
}

bool has_result(const SweepRow& row) {
  return state_of(row) <= RunState::stopped;
}

bool before(const SweepRow& a, const SweepRow& b, Watch watch) {
  if (state_of(a) != state_of(b)) return state_of(a) < state_of(b);
  return has_result(a) && better(a.record->result, b.record->result, watch);
}

bool is_in(const std::vector<std::size_t>& front, std::size_t row) {
  return std::ranges::count(front, row) > 0;
}

std::string front_text(const std::vector<SweepRow>& rows, Watch watch) {
  TextTable table({"run", "val acc", "val loss", "multiply-adds"});
  for (const std::size_t i : front_of(rows, watch)) {
    const SweepResult& result = rows[i].record->result;
    table.add({rows[i].run, format_fixed(result.val_accuracy, 3), format_fixed(result.val_loss, 4),
               format_count(static_cast<std::uint64_t>(rows[i].operations.value()))});
  }
  const auto stopped = std::ranges::count(rows, RunState::stopped, state_of);
  return count_of(static_cast<std::uint64_t>(stopped), "poor run") +
         " ended early\n\nThe front: no run is better than these at the same cost or less.\n" +
         table.text();
}

bool has_folds(const std::vector<SweepRow>& rows) {
  return std::any_of(rows.begin(), rows.end(), [](const SweepRow& row) {
    return row.record && row.record->result.deviation >= 0;
  });
}

// The terminal's heading of a setting. The learning rate is in most sweeps, and its full name would
// make the table too wide.
std::string heading_of(const SweptSetting& setting) {
  return setting.key == "learning_rate" ? "lr" : setting.key;
}

std::vector<std::string> text_cells(const SweepRow& row, std::size_t rank, bool folds) {
  std::vector<std::string> cells{std::to_string(rank), row.run};
  for (const SweptSetting& setting : row.settings) cells.push_back(cli::text_of(setting.value));
  const SweepResult& result = row.record->result;
  cells.push_back(format_fixed(result.val_accuracy, 3));
  cells.push_back(format_fixed(result.val_loss, 4));
  cells.push_back(folds ? format_fixed(result.deviation, 3) : std::to_string(result.best_epoch));
  cells.push_back(format_fixed(result.seconds, 1));
  return cells;
}

}  // namespace

const char* status_of(const SweepRow& row) {
  constexpr const char* kStatuses[] = {"finished", "stopped", "failed", "open"};
  return kStatuses[static_cast<int>(state_of(row))];
}

std::vector<std::size_t> front_of(const std::vector<SweepRow>& rows, Watch watch) {
  std::vector<std::size_t> front;
  for (const std::size_t i : ranked(rows, watch)) {
    if (state_of(rows[i]) != RunState::finished) break;
    if (front.empty() || rows[i].operations < rows[front.back()].operations) front.push_back(i);
  }
  return front;
}

std::vector<std::size_t> ranked(const std::vector<SweepRow>& rows, Watch watch) {
  std::vector<std::size_t> order(rows.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(),
                   [&](std::size_t a, std::size_t b) { return before(rows[a], rows[b], watch); });
  return order;
}

std::string sweep_text(const std::vector<SweepRow>& rows, Watch watch) {
  const bool folds = has_folds(rows);
  std::vector<std::string> header{"rank", "run"};
  for (const SweptSetting& setting : rows.front().settings) header.push_back(heading_of(setting));
  header.insert(header.end(), {"val acc", "val loss", folds ? "dev" : "best epoch", "sec"});
  TextTable table(std::move(header));
  std::string failures;
  std::size_t rank = 0;
  for (const std::size_t i : ranked(rows, watch)) {
    const SweepRow& row = rows[i];
    if (state_of(row) == RunState::finished) table.add(text_cells(row, ++rank, folds));
    if (state_of(row) == RunState::failed) {
      failures +=
          "failed: " + row.run + ", " + describe(row.settings) + ": " + row.record->failure + "\n";
    }
  }
  if (rank == 0) return failures;
  return table.text() + failures + (rows.front().operations ? front_text(rows, watch) : "");
}

std::string sweep_csv(const std::vector<SweepRow>& rows, Watch watch) {
  std::vector<std::string> header{"rank", "run", "status"};
  for (const SweptSetting& setting : rows.front().settings) header.push_back(setting.key);
  header.insert(header.end(), std::begin(kResultColumns), std::end(kResultColumns));
  header.push_back("reason");
  if (rows.front().operations) header.insert(header.end(), {"operations", "front"});
  const std::vector<std::size_t> front = front_of(rows, watch);
  std::string text = csv_line(header);
  std::size_t rank = 0;
  for (const std::size_t i : ranked(rows, watch)) {
    const SweepRow& row = rows[i];
    const bool finished = state_of(row) == RunState::finished;
    std::vector<std::string> cells{finished ? std::to_string(++rank) : "", row.run, status_of(row)};
    for (const SweptSetting& setting : row.settings) cells.push_back(cli::text_of(setting.value));
    const Json result = has_result(row) ? to_json(row.record->result) : Json::object();
    for (const char* column : kResultColumns) {
      cells.push_back(result.contains(column) ? result[column].dump() : "");
    }
    cells.push_back(state_of(row) == RunState::failed ? row.record->failure : "");
    if (row.operations)
      cells.insert(cells.end(), {std::to_string(*row.operations), is_in(front, i) ? "1" : "0"});
    text += csv_line(cells);
  }
  return text;
}

Json sweep_json(const std::vector<SweepRow>& rows, Watch watch) {
  Json list = Json::array();
  const std::vector<std::size_t> front = front_of(rows, watch);
  std::size_t rank = 0;
  for (const std::size_t i : ranked(rows, watch)) {
    const SweepRow& row = rows[i];
    Json json = Json::object();
    if (state_of(row) == RunState::finished) json["rank"] = ++rank;
    json["run"] = row.run;
    json["status"] = status_of(row);
    json["settings"] = to_json(row.settings);
    if (has_result(row)) json["result"] = to_json(row.record->result);
    if (state_of(row) == RunState::failed) json["reason"] = row.record->failure;
    if (row.operations) json.update({{"operations", *row.operations}, {"front", is_in(front, i)}});
    list.push_back(std::move(json));
  }
  return {{"watch", kWatchNames[static_cast<std::size_t>(watch)]}, {"runs", std::move(list)}};
}

}  // namespace frag::trainer
