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

// "frag" if that has passed the command on, and else "fragtrain". It is the name in help and
// errors.
std::string name_of_trainer(int argc, char** argv);

// Adds that command with its summary. `example` is written for fragtrain.
Command& add_trainer_command(Command& program, const std::string& name, std::string example);

// Adds all commands but those in `kept` as commands of another program; see Command::pass_on().
void pass_on_trainer_commands(
    Command& program, const std::vector<std::string>& kept,
    const std::function<std::string(std::string_view command)>& find_program);

// Adds the same commands from the outlines of those programs, for help and completion alone.
void outline_trainer_commands(Command& program, const Json& outline);

// The groups for training without auto, and on many machines.
void group_training_commands(Command& program);

}  // namespace frag::cli
