// SPDX-License-Identifier: Apache-2.0
//
// One table for each operation, with a row for each of its settings. The parser, the help and the
// reference, Python's keywords, the requests of the workbench, the checks of the C++ library and
// the keys of kept work all come from these rows; libfrag/cli/command.h says what a row can state.
//
// What concerns only a terminal, such as --json, is added by the commands in trainer/commands/.
#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "frag/model.h"
#include "libfrag/cli/command.h"
#include "libfrag/cli/values.h"
#include "libfrag/operations/study_options.h"

namespace frag::operations {

// Measuring, Reporting and Exporting add to their options what <frag/model.h> takes as arguments.
struct Measuring : PredictOptions {
  std::string masks{};
};
struct Reporting : ModelReportOptions {
  std::filesystem::path page{};
};
struct Exporting : ExportOptions {
  std::filesystem::path file{};
};

// Each describe() adds an operation's options to `command`, bound to the members of `options`.
void describe(cli::Command& command, TrainOptions& options);
void describe(cli::Command& command, PredictOptions& options);
void describe(cli::Command& command, Measuring& options);
void describe(cli::Command& command, EvaluateOptions& options);
void describe(cli::Command& command, Reporting& options);
void describe(cli::Command& command, Exporting& options);
void describe(cli::Command& command, StudyOptions& options);

// The options of an operation together with its table, for callers without a command line.
// libfrag/cli/values.h explains the functions.
template <class Options>
class Table {
 public:
  explicit Table(Options given = {}) {
    describe(command_, options);
    options = std::move(given);
  }

  void check() const { cli::check_values(spec()); }
  std::vector<std::string> words() const { return cli::words_of_values(spec()); }
  Json affecting(cli::Kept work) const { return cli::values_that_affect(spec(), work); }
  void take_from_page(const Json& request) { cli::take_from_page(command_.spec(), request); }
  const cli::CommandSpec& spec() const { return command_.spec(); }

  Options options{};

 private:
  cli::Command command_{"", "", ""};
};

}  // namespace frag::operations
