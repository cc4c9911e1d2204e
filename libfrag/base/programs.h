// SPDX-License-Identifier: Apache-2.0
//
// Finds libfrag's other programs and files, which separate Debian packages and wheels install.
#pragma once

#include <filesystem>
#include <string>

namespace frag {

// Returns the folder of the running executable; empty if /proc is not mounted.
std::filesystem::path own_folder();

// Returns the path of the program `name`: in this installation, or else on PATH. For fragtrain,
// $FRAG_TRAINER_PATH comes first. Throws Errc::not_found with advice if the program is missing.
std::string installed_program(const std::string& name);

// Returns advice for a message, as in "install the Debian package fragd, or ...".
std::string how_to_install(const std::string& program);

}  // namespace frag
