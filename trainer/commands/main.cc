// SPDX-License-Identifier: Apache-2.0
//
// fragtrain: trains, evaluates, and takes part in rounds. It runs `status` and `job` itself and
// starts fragtrain-learn or fragtrain-measure for subcommands that compute.
#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/programs.h"
#include "libfrag/cli/outline.h"
#include "libfrag/cli/program.h"
#include "libfrag/cli/trainer_commands.h"
#include "libfrag/http/server/page.h"
#include "trainer/commands/commands.h"

namespace frag {
// One file, with what `fragtrain-learn --outline` printed during the build: see Outline.cmake.
std::vector<http::WebFile> learn_outline();
// The same for fragtrain-measure.
std::vector<http::WebFile> measure_outline();
}  // namespace frag

namespace frag::trainer {
namespace {

// OpenMP's threads spin while they wait. With other work on the machine, that made training up to
// six times slower. OpenMP reads the policy when it is loaded.
void make_openmp_wait_quietly() {
  if (std::getenv("GOMP_SPINCOUNT") == nullptr) ::setenv("OMP_WAIT_POLICY", "passive", 0);
}

// The path of the program that runs a command. It is relative to this program, both in the build
// and when installed.
std::string prepare_helper(std::string_view command) {
  constexpr std::array kWithoutNetworks{"measure", "count", "study"};
  make_openmp_wait_quietly();
  std::filesystem::path program = (own_folder() / FRAG_LEARN_PATH).lexically_normal();
  if (std::ranges::contains(kWithoutNetworks, command))
    program.replace_filename("fragtrain-measure");
  if (exists(program)) return program;
  throw Error(Errc::io,
              "cannot start " + program.string() + "; install libfrag again, which includes it");
}

void add_learning_commands(cli::Command& program, const std::vector<std::string>& arguments) {
  Json outline = Json::object();
  bool is_known = cli::asks_only_for_help(arguments);
  for (const auto& files : {learn_outline(), measure_outline()}) {
    const Json part = is_known ? parse_if_json(files.front().text) : Json();
    is_known = part.is_object();
    if (is_known) outline.update(part);
  }
  if (is_known) {
    cli::outline_trainer_commands(program, outline);
  } else {
    cli::pass_on_trainer_commands(program, {"job", "status"}, prepare_helper);
  }
}

}  // namespace
}  // namespace frag::trainer

int main(int argc, char** argv) {
  using namespace frag::trainer;
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // a pipe must show each line at once
  frag::cli::Command program(
      frag::cli::name_of_trainer(argc, argv),
      "Train classifiers on fragments, on one machine or in rounds with other workers.",
      "frag auto images/ -o model && frag predict model new-images/");
  add_learning_commands(program, {argv + std::min(argc, 1), argv + argc});
  add_control(program);
  add_status(program);
  program.group_main_commands(
      "to classify images, measure areas or count cells",
      {"auto", "predict", "measure", "study", "count", "eval", "report", "export"});
  program.group_main_commands("to train with your own settings, or on several machines",
                              {"fit", "up", "submit", "worker", "status", "job"});
  frag::cli::group_training_commands(program);
  program.group_commands("about this installation", {"doctor"});
  return frag::cli::run_program(program, argc, argv);
}
