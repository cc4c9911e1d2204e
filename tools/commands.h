// SPDX-License-Identifier: Apache-2.0
//
// Each function adds one subcommand of frag to the program.
#pragma once

#include <string>
#include <vector>

#include "libfrag/cli/command.h"

namespace frag {

void add_plan(cli::Command& program);
void add_synth(cli::Command& program);
void add_cut(cli::Command& program);
void add_update(cli::Command& program);
void add_withdraw(cli::Command& program);
void add_split(cli::Command& program);
void add_cache(cli::Command& program);
void add_check(cli::Command& program);
void add_info(cli::Command& program);
void add_diff(cli::Command& program);
void add_preview(cli::Command& program);
void add_report(cli::Command& program);
void add_sample(cli::Command& program);
void add_fetch(cli::Command& program);
void add_mirror(cli::Command& program);
void add_sign(cli::Command& program);
void add_pack(cli::Command& program);
void add_verify(cli::Command& program);
void add_doctor(cli::Command& program);
void add_workbench(cli::Command& program);
void add_laboratory(cli::Command& program);

// Replaces this process by frag-workbench with these arguments.
[[noreturn]] void become_workbench(std::vector<std::string> words);

}  // namespace frag
