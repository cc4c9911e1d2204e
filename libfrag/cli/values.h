// SPDX-License-Identifier: Apache-2.0
//
// Checks, lists and sets the variables of a command's options without a command line. A value
// counts as stated if it has changed since its option was added.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/base/option_names.h"
#include "libfrag/cli/spec.h"

namespace frag::cli {

// Throws Errc::usage for the first changed setting that is out of range or not among its choices.
void check_values(const CommandSpec& command);

// Returns command-line arguments for the changed and the required values: {"images", "--views=8"}.
std::vector<std::string> words_of_values(const CommandSpec& command);

// Returns the changed settings that affect the cached results of kind `work`, as an object sorted
// by key. Paths are made absolute, so the object is the same however the command was typed.
Json values_that_affect(const CommandSpec& command, Kept work);

// Sets the options that a web page may set from the members of `request` with their keys. Ignores
// all other members, and those that stand for an empty field: null, false, "", and 0 for an option
// that has a default. Throws Errc::usage, which names the setting, for an invalid value.
void take_from_page(CommandSpec& command, const Json& request);

// Returns the names of settings for messages while the first of `commands` runs. The other commands
// supply the labels that the first lacks, since its advice may concern an earlier step.
Spelling spelling_of(Spelling::Style style, const std::vector<const CommandSpec*>& commands);

}  // namespace frag::cli
