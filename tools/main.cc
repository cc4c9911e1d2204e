// SPDX-License-Identifier: Apache-2.0
//
// frag: makes datasets from folders of images, and checks, exports and shares them. It passes the
// commands that train and classify on to fragtrain.
#include <optional>

#include "libfrag/base/freed_memory.h"
#include "libfrag/base/programs.h"
#include "libfrag/cli/program.h"
#include "libfrag/cli/trainer_commands.h"
#include "libfrag/export/threads.h"
#include "tools/commands.h"

int main(int argc, char** argv) {
  frag::keep_freed_bytes();
  frag::cli::Command program(
      "frag",
      "Classify micrographs and slides, map their areas and count their cells. Cut images into "
      "overlapping, rotated fragments (tiles, patches), and export or share them.",
      "frag auto images/ -o model && frag predict model new-images/");
  int threads = 0;
  std::optional<frag::ThreadLimit> limit;
  program.option("--threads", threads, "Number of threads; 0 uses all cores")
      .environment("FRAG_THREADS")
      .range(0, 1024);
  program.before([&] { limit.emplace(threads); });
  frag::add_plan(program);
  frag::add_synth(program);
  frag::add_cut(program);
  frag::add_update(program);
  frag::add_withdraw(program);
  frag::add_split(program);
  frag::add_check(program);
  frag::add_info(program);
  frag::add_diff(program);
  frag::add_preview(program);
  frag::add_report(program);
  frag::add_sample(program);
  frag::add_fetch(program);
  frag::add_mirror(program);
  frag::add_sign(program);
  frag::add_pack(program);
  frag::add_verify(program);
  frag::add_doctor(program);
  frag::add_cache(program);
  frag::add_workbench(program);
  frag::add_laboratory(program);
  frag::cli::pass_on_trainer_commands(program, {"doctor", "report"}, [](std::string_view) {
    return frag::installed_program("fragtrain");
  });
  program.group_main_commands(
      "to classify images, measure areas or count cells",
      {"auto", "predict", "measure", "study", "eval", "export", "workbench"});
  program.group_main_commands("to cut and export fragments", {"cut", "preview", "pack"});
  program.group_main_commands("to serve a laboratory, or to train on several machines",
                              {"laboratory", "up", "submit", "worker", "status"});
  program.group_commands("to correct a model's work", {"count"});
  program.group_commands("to make and change a dataset",
                         {"synth", "plan", "update", "split", "withdraw"});
  program.group_commands("to inspect a dataset", {"info", "check", "report", "diff", "verify"});
  program.group_commands("to sample and share a dataset", {"sample", "fetch", "mirror", "sign"});
  frag::cli::group_training_commands(program);
  program.group_commands("to look after this machine", {"doctor", "cache"});
  return frag::cli::run_program(program, argc, argv);
}
