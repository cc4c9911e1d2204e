// SPDX-License-Identifier: Apache-2.0
//
// fragtrain-measure: the subcommands of fragtrain that read images or results, but run no network.
// It starts much sooner than fragtrain-learn, because it does not load LibTorch.
#include <cstdio>

#include "libfrag/base/freed_memory.h"
#include "libfrag/cli/outline.h"
#include "libfrag/export/threads.h"
#include "trainer/commands/commands.h"

int main(int argc, char** argv) {
  frag::keep_freed_bytes();
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // a pipe must show each line at once
  frag::cli::Command program(frag::cli::name_of_trainer(argc, argv),
                             "The subcommands of fragtrain that measure.",
                             "frag study march july -o ageing");
  frag::trainer::add_measure(program);
  frag::trainer::add_count(program);
  frag::trainer::add_study(program);
  const frag::ThreadLimit threads(0);
  return frag::cli::run_helper(program, argc, argv);
}
