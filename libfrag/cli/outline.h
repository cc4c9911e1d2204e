// SPDX-License-Identifier: Apache-2.0
//
// The outline of a program: all that help and completion say about its subcommands, as data. A
// program that passes subcommands on can so explain them without starting the other program.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/cli/command.h"

namespace frag::cli {

// An object with a member for each subcommand.
Json outline_of(const Command& program);

// As run_program(), but with the one argument --outline, it prints that outline instead.
int run_helper(Command& program, int argc, char** argv);

// True for `COMMAND --help`, `COMMAND -h`, `help COMMAND` and `--complete ...`, which an outline
// can answer. `arguments` are the words after the program's name.
bool asks_only_for_help(const std::vector<std::string>& arguments);

// Gives a subcommand the options of its member in an outline. These options store and check
// nothing, so the subcommand is fit only for help and completion.
void take_outline(Command& command, const Json& member);

}  // namespace frag::cli
