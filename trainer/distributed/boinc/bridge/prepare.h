// SPDX-License-Identifier: Apache-2.0
//
// Gives a BOINC project the files that tasks need.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag::bridge {

// What hosts run. Default: an application that is packed from this machine's fragtrain.
struct ApplicationOptions {
  std::vector<std::string> packed{};  // folders of pack_application()
  bool installed = false;             // the fragtrain that a host has installed
};

// Writes templates and the scripts that the project's daemons call, replacing existing ones, and
// adds the application. Returns what its administrator must do next. Throws Errc::usage if
// `project` is not a BOINC project.
std::string prepare_project(const std::filesystem::path& project,
                            const ApplicationOptions& application = {});

// A line for the project's owner if its validator grants no credit for our units; otherwise empty.
std::string note_on_credit(const std::filesystem::path& project);

}  // namespace frag::bridge
