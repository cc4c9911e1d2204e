// SPDX-License-Identifier: Apache-2.0
//
// Environment variables.
#pragma once

#include <span>
#include <string>

namespace frag {

struct EnvironmentVariables {
  const char* names;  // that belong together, separated by blanks
  const char* help;
};

// All variables that the programs heed, for the reference.
std::span<const EnvironmentVariables> environment_variables();

// The value of an environment variable; empty if it is not set. Errc::internal if it is not among
// environment_variables(), so that none is missing from the reference.
std::string environment(const std::string& variable);

}  // namespace frag
