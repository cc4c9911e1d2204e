// SPDX-License-Identifier: Apache-2.0
//
// fragtrain: trains, evaluates, and takes part in rounds. It runs `status` and `job` itself and
// starts fragtrain-learn for subcommands that compute.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string>
#include <string_view>

#include "libfrag/base/error.h"
#include "libfrag/base/programs.h"
#include "libfrag/cli/program.h"
#include "trainer/commands/commands.h"
#include "trainer/commands/learning_commands.h"

namespace frag::trainer {
namespace {

// The path of fragtrain-learn, relative to this program both in the build and when installed.
std::filesystem::path learning_program() {
  return own_folder() / FRAG_LEARN_PATH;
}

// OpenMP's threads spin while they wait. With other work on the machine, that made training up to
// six times slower. OpenMP reads the policy when it is loaded.
void make_openmp_wait_quietly() {
  if (std::getenv("GOMP_SPINCOUNT") == nullptr) ::setenv("OMP_WAIT_POLICY", "passive", 0);
}

// Replaces this process, with the same arguments. Returns only on failure, with an exit status.
int become_learning_program(char** argv) {
  make_openmp_wait_quietly();
  const std::string program = learning_program().lexically_normal();
  ::execv(program.c_str(), argv);
  std::fprintf(stderr,
               "fragtrain: cannot start %s: %s; install fragtrain again, which includes it\n",
               program.c_str(), std::strerror(errno));
  return exit_status(Errc::io);
}

}  // namespace
}  // namespace frag::trainer

int main(int argc, char** argv) {
  using namespace frag::trainer;
  const std::string_view first = argc > 1 ? argv[1] : "";
  const bool is_quiet = (first == "--quiet" || first == "-q") && argc > 2;
  // The last word to complete may still become another command.
  const bool is_second =
      is_quiet || (first == "help" && argc > 2) || (first == "--complete" && argc > 3);
  if (argc > 1 && find_learning_command(argv[is_second ? 2 : 1]) != nullptr)
    return become_learning_program(argv);
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // a pipe must show each line at once
  frag::cli::Command program(
      "fragtrain",
      "Train classifiers on fragments, on one machine or in rounds with other workers.",
      "fragtrain auto images/ -o model && fragtrain predict model new-images/");
  for (const LearningCommand& command : kLearningCommands)
    program.command(command.name, command.summary, "");
  add_control(program);
  add_status(program);
  program.group_commands("to make and use a classifier",
                         {"auto", "predict", "count", "eval", "report", "export"});
  program.group_commands("to label images; frag workbench has a page for both", {"sort", "paint"});
  program.group_commands("to train with your own settings", {"fit", "probe", "embed", "sweep"});
  program.group_commands("for distributed training in rounds",
                         {"up", "simulate", "submit", "worker", "status", "job", "task", "boinc"});
  program.group_commands("for federated learning across sites", {"lead", "site"});
  program.group_commands("about this installation", {"models", "doctor"});
  return frag::cli::run_program(program, argc, argv);
}
