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

// Returns a JSON object with the options and the example of each subcommand, by its name.
Json outline_of(const Command& program);

// Calls run_program(), unless the only argument is --outline: then it prints outline_of() as JSON.
int run_helper(Command& program, int argc, char** argv);

// Whether `arguments`, the words after the program's name, need only an outline: `COMMAND --help`
// (or -h, --help-all), `help COMMAND`, or `--complete ...`.
bool asks_only_for_help(const std::vector<std::string>& arguments);

// Adds the options in `member`, a subcommand's entry in outline_of(), to `command`. These options
// store and check nothing, so the subcommand can serve only for help and completion.
void take_outline(Command& command, const Json& member);

}  // namespace frag::cli
