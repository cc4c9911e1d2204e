// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>

#include "libfrag/cli/force_option.h"
#include "libfrag/cli/trainer_commands.h"
#include "trainer/commands/commands.h"
#include "trainer/study/run.h"

namespace frag::trainer {
namespace {

struct StudyArguments : StudyOptions {
  bool json = false, verbose = false;
};

void print_study(const StudyArguments& arguments) {
  const studies::StudyOutput made = studies::run_study(arguments);
  const std::string text =
      arguments.json ? json_text(made.json, 2)
                     : made.summary + "Plots, Methods and all measurements: " +
                           (arguments.folder / "report.html").string() +
                           "\nThe tables for Excel: " + (arguments.folder / "study.xlsx").string();
  std::puts(text.c_str());
}

}  // namespace

void add_study(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "study", "fragtrain study march july -o ageing --reference cast");
  const auto given = std::make_shared<StudyArguments>();
  operations::describe(command, *given);
  command.flag("--verbose", given->verbose, "Also print the notes that the report has");
  command.shows_details([given] { return given->verbose; });
  command.flag("--json", given->json, "Print JSON");
  command.main_options({"--output", "--specimen", "--condition", "--factor", "--table",
                        "--reference", "--paired", "--report", "--above"});
  cli::add_force_option(command);
  command.action([given] { print_study(*given); });
}

}  // namespace frag::trainer
