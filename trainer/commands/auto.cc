// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>

#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/program.h"
#include "libfrag/cli/spec.h"
#include "trainer/commands/commands.h"

namespace frag::trainer {
namespace {

struct AutoArguments {
  TrainOptions options;
  int threads = 0;
  std::string device = "auto";
  bool dry_run = false;
  bool skip_bad = false;
  bool verbose = false;
  bool json = false;

  bool plans() const { return dry_run || !options.table_folder.empty(); }
};

void run_auto(const AutoArguments& arguments, const std::string& program) {
  use_compute(arguments.threads, arguments.device);
  TrainOptions options = arguments.options;
  options.command = cli::typed_command();
  if (arguments.plans()) {
    const std::string json = plan_of_training(options);
    std::puts(arguments.json ? json.c_str()
              : arguments.options.table_folder.empty()
                  ? "\nThis is the plan; nothing was trained or written."
                  : "\nThis is the plan; nothing was trained.");
    return;
  }
  const TrainedModel made = train(options);
  if (arguments.json) {
    std::puts(made.json.c_str());
  } else {
    std::printf("\n%sreport   %s\nnext     %s predict %s NEW_IMAGES --map maps\n",
                (arguments.verbose ? made.verdict.text : made.verdict.summary).c_str(),
                made.report.c_str(), program.c_str(),
                shell_word(arguments.options.output.string()).c_str());
  }
  if (made.skipped.empty() || arguments.skip_bad) return;
  throw Error(Errc::partial, "the classifier is complete, but it lacks " +
                                 count_of(made.skipped.size(), "image") +
                                 "; see the messages above");
}

}  // namespace

void add_auto(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "auto", "fragtrain auto images/ -o model && fragtrain predict model new-images/");
  const auto arguments = std::make_shared<AutoArguments>();
  operations::describe(command, arguments->options);
  command.flag("--dry-run", arguments->dry_run,
               "Print the classes, the specimens, five rows and the plan, and train nothing");
  command.flag("--skip-bad", arguments->skip_bad, "Exit with 0 although images were left out");
  command.flag("--verbose", arguments->verbose,
               "Print every choice with its reason, and the whole verdict");
  command.shows_details([arguments] { return arguments->verbose || arguments->plans(); });
  command.flag("--json", arguments->json, "Print JSON");
  add_compute(command, arguments->threads, arguments->device);
  command.main_options({"--output", "--labels", "--group", "--per", "--minutes", "--dry-run"});
  set_action(command, [arguments, name = program.spec().name] { run_auto(*arguments, name); });
}

}  // namespace frag::trainer
