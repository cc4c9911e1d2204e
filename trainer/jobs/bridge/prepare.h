// SPDX-License-Identifier: Apache-2.0
//
// Gives a BOINC project the files that tasks need.
#pragma once

#include <filesystem>
#include <string>

namespace frag::bridge {

// Writes templates, an application version and the scripts that the project's daemons call;
// existing ones are replaced. Returns what its administrator must do next. Throws Errc::usage if
// `project` is not a BOINC project.
std::string prepare_project(const std::filesystem::path& project);

// A line for the project's owner if its validator grants no credit for our units; otherwise empty.
std::string note_on_credit(const std::filesystem::path& project);

}  // namespace frag::bridge
