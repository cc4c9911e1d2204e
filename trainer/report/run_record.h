// SPDX-License-Identifier: Apache-2.0
//
// What a run recorded: settings, results and the values of every epoch.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/day.h"
#include "libfrag/base/json.h"

namespace frag::trainer {

// A column of history.csv; nullopt if an epoch has no value.
struct HistoryColumn {
  std::string name;
  std::vector<std::optional<double>> values;
};

struct RunRecord {
  Json run{};                            // run.json; null if there is none
  std::vector<HistoryColumn> history{};  // in the file's order; empty if there is none
  Json choices{};                        // of `auto` or `lead`; null if there are none
  std::string day{};                     // on which the weights were written

  // nullptr if there is no such column.
  const HistoryColumn* column(const std::string& name) const;
};

// `path` is a run folder or a weights file, which has no record of its own. Throws Errc::bad_input
// that names the file if it is not what `fragtrain fit` writes.
RunRecord read_run_record(const std::filesystem::path& path);

}  // namespace frag::trainer
