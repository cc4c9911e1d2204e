// SPDX-License-Identifier: Apache-2.0
//
// What the commands `predict` and `measure` share: flags, printed output and exit status.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/cli/command.h"
#include "libfrag/operations/tables.h"

namespace frag::trainer {

struct PredictArguments {
  std::vector<std::string> places;
  operations::Measuring options;  // only `measure` has masks
  bool skip_bad = false, verbose = false;

  // Whether the table goes to standard output.
  bool prints_table() const { return options.table.empty() && options.result_folder.empty(); }
};

void add_prediction_flags(cli::Command& command, const std::shared_ptr<PredictArguments>& given);

// Calls `predict`, and prints its table, JSON or summary. Throws if images were left out, unless
// this is one --part, or --skip-bad is given and some image has succeeded.
void print_prediction(const PredictArguments& given,
                      const std::function<Predictions(const PredictOptions&)>& predict);

}  // namespace frag::trainer
