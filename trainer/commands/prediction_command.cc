// SPDX-License-Identifier: Apache-2.0
#include "trainer/commands/prediction_command.h"

#include <cstdio>

#include "libfrag/base/text.h"
#include "libfrag/cli/force_option.h"

namespace frag::trainer {

void add_prediction_flags(cli::Command& command, const std::shared_ptr<PredictArguments>& given) {
  command.flag("--skip-bad", given->skip_bad, "Exit with 0 although images were left out");
  command.flag("--json", given->options.json, "Print JSON");
  command.prints_data([given] { return given->prints_table(); });
  command.flag("--verbose", given->verbose, "Print every note");
  command.shows_details([given] { return given->verbose; });
  cli::add_force_option(command);
}

void print_prediction(const PredictArguments& given,
                      const std::function<Predictions(const PredictOptions&)>& predict) {
  operations::Measuring options = given.options;
  if (given.prints_table() && !options.json)
    options.on_line = [](const std::string& line) { std::fputs(line.c_str(), stdout); };
  const Predictions made = predict(options);
  if (options.json) {
    std::puts(made.json.c_str());
  } else if (!given.prints_table() || !options.part.empty()) {
    std::puts(made.summary.c_str());
  }
  if (!options.part.empty()) return;  // the command that joins them reports what is left out
  if (made.left_out.empty() || (given.skip_bad && !made.images.empty())) return;
  throw Error(made.images.empty() ? Errc::bad_input : Errc::partial,
              count_of(made.left_out.size(), "image") + " could not be " +
                  (options.masks.empty() ? "classified, " : "measured, ") +
                  format_count(made.images.size()) + " could");
}

}  // namespace frag::trainer
