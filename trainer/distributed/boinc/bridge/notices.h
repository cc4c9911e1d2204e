// SPDX-License-Identifier: Apache-2.0
//
// The licences of the libraries that a project passes on to its hosts.
#pragma once

#include <string>
#include <vector>

#include "trainer/distributed/boinc/bridge/task_libraries.h"

namespace frag::bridge {

// A text with each library's licence and source package, from Debian's records. Throws
// Errc::not_found if a library belongs neither to a package nor to GCC.
std::string notices_of(const Libraries& libraries);

// The names of those `libraries` whose licence is not listed in python/wheel/licenses.csv.
std::vector<std::string> with_unknown_license(const Libraries& libraries);

}  // namespace frag::bridge
