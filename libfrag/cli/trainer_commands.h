// SPDX-License-Identifier: Apache-2.0
//
// The commands of fragtrain, for the three programs that offer them: frag passes them on to
// fragtrain, and that passes those that compute on to fragtrain-learn. So only these wait for
// LibTorch, which takes most of a second to load.
#pragma once

#include <functional>
#include <string>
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
void pass_on_trainer_commands(Command& program, const std::vector<std::string>& kept,
                              const std::function<std::string()>& find_program);

// Adds the same commands from the outline of fragtrain-learn, for help and completion alone.
void outline_trainer_commands(Command& program, const Json& outline);

// The groups for training without auto, and on many machines.
void group_training_commands(Command& program);

}  // namespace frag::cli
