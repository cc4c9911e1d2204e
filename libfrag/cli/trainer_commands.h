// SPDX-License-Identifier: Apache-2.0
//
// The commands of fragtrain, for the programs that offer them. frag passes them on to fragtrain,
// which passes most on to fragtrain-measure or fragtrain-learn. Only the last waits for LibTorch,
// which takes most of a second to load.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/cli/command.h"

namespace frag::cli {

// Returns the program's name for help and errors: "frag" if frag started it, else "fragtrain".
std::string name_of_trainer(int argc, char** argv);

// Adds the trainer's subcommand `name`. "fragtrain" in `example` becomes the name of `program`.
Command& add_trainer_command(Command& program, const std::string& name, std::string example);

// Adds each trainer command not in `kept` as a stub that runs the program find_program(command).
void pass_on_trainer_commands(
    Command& program, const std::vector<std::string>& kept,
    const std::function<std::string(std::string_view command)>& find_program);

// Adds the trainer commands in `outline` (see outline_of()), for help and completion only.
void outline_trainer_commands(Command& program, const Json& outline);

// Groups the commands for labelling and custom, distributed and federated training in the help.
void group_training_commands(Command& program);

}  // namespace frag::cli
