// SPDX-License-Identifier: Apache-2.0
//
// Runs a program: from its arguments to its exit status.
#pragma once

#include <string>

#include "libfrag/cli/command.h"

namespace frag::cli {

// Parses the arguments and runs the action of the chosen command. Answers --help, --version,
// `help [COMMAND]` and `version` on standard output, and `--complete WORD...` for shells. Prints
// all events, and an error as "PROGRAM: message" (libfrag/cli/printer.h). Returns the exit status
// (docs/reference/errors.md).
int run_program(Command& program, int argc, char** argv);

// The command that run_program() runs, quoted for a shell.
const std::string& typed_command();

}  // namespace frag::cli
