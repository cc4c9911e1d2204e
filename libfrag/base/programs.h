// SPDX-License-Identifier: Apache-2.0
//
// Finds libfrag's other programs and files, which Debian's packages and the wheels install in
// parts.
#pragma once

#include <filesystem>
#include <string>

namespace frag {

// The folder of this program; empty without /proc.
std::filesystem::path own_folder();

// The path of a program: in this installation, otherwise on PATH; for fragtrain, $FRAG_TRAINER_PATH
// comes first. Throws Errc::not_found with
// how_to_install().
std::string installed_program(const std::string& name);

// "install the Debian package fragd, or ..."
std::string how_to_install(const std::string& program);

}  // namespace frag
